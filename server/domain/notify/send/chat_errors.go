package send

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// contentCodes are the error codes with which a chat service refuses the content of a message, so that a retry can't
// succeed. Other codes, such as for a wrong key or a rate limit, are retried, except for dingTalkSecurity if it reports
// a missing keyword.
var contentCodes = map[notify.Kind][]int{
	// DingTalk's codes mean, in order: unsafe link, unsuitable text, unsuitable picture, unsuitable content, message too
	// long.
	notify.DingTalk: {430101, 430102, 430103, 430104, 460101},
	// WeCom's codes mean, in order: invalid message, message too long.
	notify.WeCom: {40058, 45002},
	// Feishu's codes mean, in order: invalid message, the keyword that the chat bot requires is missing, sensitive data.
	notify.Feishu: {19002, 19024, 230028},
}

// dingTalkSecurity is DingTalk's code for a failed security check: a wrong signature, an IP address that isn't allowed, or
// a missing keyword.
const dingTalkSecurity = 310000

// chatError returns the error in a response body. DingTalk, WeCom and Feishu report errors with status 200.
func chatError(kind notify.Kind, answer []byte) error {
	if kind != notify.DingTalk && kind != notify.WeCom && kind != notify.Feishu {
		return nil
	}
	code, text, ok := parseAnswer(answer)
	namesKeyword := strings.Contains(text, "keywords") || strings.Contains(text, "关键词")
	switch {
	case !ok:
		return fault.New(fault.Unavailable, "the response is not from %s", kind)
	case code == 0:
		return nil
	case slices.Contains(contentCodes[kind], code), code == dingTalkSecurity && namesKeyword:
		return &finalError{fault.New(fault.Invalid, "error %d: %s", code, text)}
	}
	return fault.New(fault.Unavailable, "error %d: %s", code, text)
}

// isThrottled reports whether a response names a rate limit of Feishu, which can come with status 400.
func isThrottled(kind notify.Kind, answer []byte) bool {
	code, _, _ := parseAnswer(answer)
	return kind == notify.Feishu && (code == 11232 || code == 230020)
}

// parseAnswer returns the code and the text of a chat's response. ok is false if it has no code.
func parseAnswer(answer []byte) (code int, text string, ok bool) {
	var a struct {
		ErrCode *int   `json:"errcode"`
		ErrMsg  string `json:"errmsg"`
		Code    *int   `json:"code"`
		Msg     string `json:"msg"`
		Status  *int   `json:"StatusCode"`
	}
	err := json.Unmarshal(answer, &a)
	found := cmp.Or(a.ErrCode, a.Code, a.Status)
	if err != nil || found == nil {
		return 0, "", false
	}
	return *found, a.ErrMsg + a.Msg, true
}
