package v3

import (
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// The constant parts of the response to a client's read.
const (
	answerHead   = `{"code":0,"message":"success","data":{"resultCode":200,"errorCode":0,"message":null,"requestId":null,"content":`
	answerKey    = `,"encryptedDataKey":`
	answerType   = `,"contentType":"`
	answerMD5    = `","md5":"`
	answerTime   = `","lastModified":`
	answerFormal = `,"tag":null,"beta":false,"success":true}}`
	answerBeta   = `,"tag":null,"beta":true,"success":true}}`
	answerAbsent = `{"code":20004,"message":"resource not found","data":null}`
)

// clientGet responds to a client's read. It is the hot path of v3, so the response is encoded by hand and
// cached if it is requested often, and nothing of the request is copied.
func (a *api) clientGet(c *fiber.Ctx) error {
	p, err := nacos.ParamsOf(c)
	defer p.Release()
	if err != nil {
		return a.Fail(c, err)
	}
	if text := p.CheckConfig(); text != "" {
		return nacos.SendCheckFailure(c, text)
	}
	group, _ := p.View("groupName")
	dataID, _ := p.View("dataId")
	switch {
	case nacos.Blank(group):
		return nacos.SendText(c, fiber.StatusBadRequest, nacos.Text, "caused: Required parameter 'groupName' type String is not present;")
	case nacos.Blank(dataID):
		return nacos.SendText(c, fiber.StatusBadRequest, nacos.Text, "caused: Required parameter 'dataId' type String is not present;")
	}
	ns, _ := p.View("namespaceId")
	a.CountRead()
	v, err := a.Ops.Configs.Serve(a.Caller(c), config.Key{Namespace: nacos.Namespace(ns), Group: group, DataID: dataID}, canary.Client{})
	if err == nil {
		err = nacos.Allot(c, len(v.Content))
	}
	switch {
	case err != nil:
		return a.Fail(c, err)
	case !v.Found:
		return nacos.SendText(c, fiber.StatusOK, nacos.JSON, answerAbsent)
	case v.Rule != nil:
		return sendServed(c, &v)
	}
	body, keep := a.responses.get(&v)
	switch {
	case keep:
		body = appendServed(make([]byte, 0, len(answerHead)+len(v.Content)*9/8+256), &v) // escapes add about an eighth
		a.responses.put(&v, body)
	case body == nil:
		return sendServed(c, &v)
	}
	return nacos.SendRaw(c, fiber.StatusOK, nacos.JSON, body)
}

// sendServed encodes the response into fasthttp's response buffer, which is reused.
func sendServed(c *fiber.Ctx, v *ops.Served) error {
	if err := nacos.SendRaw(c, fiber.StatusOK, nacos.JSON, nil); err != nil {
		return err
	}
	r := &c.Context().Response
	r.SwapBody(appendServed(r.SwapBody(nil)[:0], v))
	return nil
}

func appendServed(b []byte, v *ops.Served) []byte {
	b = append(b, answerHead...)
	b = fastjson.AppendUTF8(b, v.Delivered())
	b = append(b, answerKey...)
	if v.Rule != nil && v.EncryptedDataKey == "" {
		b = append(b, "null"...)
	} else {
		b = fastjson.AppendString(b, v.EncryptedDataKey)
	}
	b = append(b, answerType...)
	if !v.Published() {
		b = append(b, config.TypeText...)
	}
	b = append(b, v.Type...)
	b = append(b, answerMD5...)
	b = append(b, v.MD5...)
	b = append(b, answerTime...)
	b = strconv.AppendInt(b, v.ModifiedMs, 10)
	if v.Rule != nil && v.Rule.Type == canary.RuleBeta {
		return append(b, answerBeta...)
	}
	return append(b, answerFormal...)
}
