package v3

import (
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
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
	var p nacos.Params
	if err := p.Parse(c); err != nil {
		return nacos.Fail(c, a.Log, err)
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
	it := a.Configs.Item(config.Key{Namespace: nacos.Namespace(ns), Group: group, DataID: dataID})
	if it == nil {
		return nacos.SendText(c, fiber.StatusOK, nacos.JSON, answerAbsent)
	}
	if len(it.Grays) > 0 {
		if g := it.Match(canary.Client{IP: a.ClientIP(c)}); g != nil {
			return sendGray(c, g, it.Formal)
		}
	}
	if it.Formal == nil {
		return nacos.SendText(c, fiber.StatusOK, nacos.JSON, answerAbsent)
	}
	return a.sendFormal(c, it.Formal)
}

// sendFormal responds with the formal (non-canary) content of a configuration.
func (a *api) sendFormal(c *fiber.Ctx, e *config.Entry) error {
	body, keep := a.responses.get(e)
	if body != nil {
		return nacos.SendRaw(c, fiber.StatusOK, nacos.JSON, body)
	}
	v := content{e.Sealing.Delivered(e.EncryptedDataKey, e.Content), e.Type, e.MD5, e.ModifiedMs, &e.EncryptedDataKey, answerFormal}
	if keep {
		body = v.append(make([]byte, 0, v.size()))
		a.responses.put(e, body)
		return nacos.SendRaw(c, fiber.StatusOK, nacos.JSON, body)
	}
	return v.send(c)
}

// sendGray responds with a canary release. The response has the type of the formal (non-canary) configuration, or
// "text" if there is none.
func sendGray(c *fiber.Ctx, g *config.Gray, formal *config.Entry) error {
	v := content{g.Sealing.Delivered(g.EncryptedDataKey, g.Content), config.TypeText, g.MD5, g.ModifiedMs, nacos.NullText(g.EncryptedDataKey), answerFormal}
	if formal != nil {
		v.kind = formal.Type
	}
	if g.Rule.Type == canary.RuleBeta {
		v.end = answerBeta
	}
	return v.send(c)
}

// content contains the variable parts of a response.
type content struct {
	text       []byte
	kind       string
	md5        string
	modifiedMs int64
	key        *string
	end        string
}

// size returns the approximate length of the response, assuming that escapes add an eighth to the content.
func (v *content) size() int { return len(answerHead) + len(v.text)*9/8 + 256 }

// send encodes the response into fasthttp's response buffer, which is reused.
func (v *content) send(c *fiber.Ctx) error {
	if err := nacos.SendRaw(c, fiber.StatusOK, nacos.JSON, nil); err != nil {
		return err
	}
	r := &c.Context().Response
	r.SwapBody(v.append(r.SwapBody(nil)[:0]))
	return nil
}

func (v *content) append(b []byte) []byte {
	b = append(b, answerHead...)
	b = fastjson.AppendUTF8(b, v.text)
	b = append(b, answerKey...)
	if v.key == nil {
		b = append(b, "null"...)
	} else {
		b = fastjson.AppendString(b, *v.key)
	}
	b = append(b, answerType...)
	b = append(b, v.kind...)
	b = append(b, answerMD5...)
	b = append(b, v.md5...)
	b = append(b, answerTime...)
	b = strconv.AppendInt(b, v.modifiedMs, 10)
	return append(b, v.end...)
}
