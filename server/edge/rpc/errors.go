package rpc

import (
	"strconv"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// Error codes of the protocol.
const (
	codeFail        = 500
	codeStarting    = 300
	codeUnknown     = 301 // the connection is not registered
	codeNoHandler   = 302
	codeInvalid     = 400
	codeDenied      = 403
	codeNotFound    = 404
	codeBadGateway  = 502
	codeRateLimited = 503
)

// reply is the encoded response to a unary request. Several requests may share one reply, so it must not be
// modified.
type reply struct {
	b []byte
	// serverError means that the request failed through no fault of the client.
	serverError bool
}

// mustBlock makes the transport repeat a request on a goroutine that may wait.
var mustBlock = reply{}

// failed returns the JSON body of a failure response. To add fields, callers replace the closing brace.
// result must not be 200. code must not be 0, except for lock requests.
func failed(result, code int, message string) []byte {
	b := make([]byte, 0, 96+len(message))
	b = append(b, `{"resultCode":`...)
	b = strconv.AppendInt(b, int64(result), 10)
	b = append(b, `,"errorCode":`...)
	b = strconv.AppendInt(b, int64(code), 10)
	b = append(b, `,"message":`...)
	b = fastjson.AppendString(b, message)
	return append(b, `,"success":false}`...)
}

// errorResponse returns the response for a request that is rejected before its handler runs: an ErrorResponse with
// resultCode 500.
func errorResponse(code int, message string) reply {
	return reply{b: payload.Encode("ErrorResponse", "", failed(codeFail, code, message))}
}

// handlerFailure returns the response of a handler that failed: an ErrorResponse with the same resultCode and
// errorCode.
func handlerFailure(code int, message string) reply {
	return reply{b: payload.Encode("ErrorResponse", "", failed(code, code, message))}
}

// unparsable returns the response to a malformed body. Its text is the same as in Nacos, including the two
// trailing spaces.
func unparsable(err error) reply {
	return errorResponse(codeBadGateway, "errCode: 101, errMsg: "+err.Error()+"  ")
}

// failureFields contains the additional fields in the failure responses of some types, with the closing
// brace.
var failureFields = map[string]string{
	"ConfigQueryResponse":             `,"lastModified":0,"beta":false}`,
	"ConfigChangeBatchListenResponse": `,"changedConfigs":[]}`,
	"ServiceListResponse":             `,"count":0}`,
}

// typedFailure returns a failure response whose type matches the request type.
func typedFailure(typ string, code int, message string) reply {
	typ = responseType(typ)
	body := failed(codeFail, code, message)
	if own, ok := failureFields[typ]; ok {
		body = append(body[:len(body)-1], own...)
	}
	return reply{b: payload.Encode(typ, "", body)}
}

func responseType(request string) string {
	const suffix = "Request"
	switch {
	case request == "ConfigBatchListenRequest":
		return "ConfigChangeBatchListenResponse"
	case request == "PersistentInstanceRequest":
		return "InstanceResponse"
	case request == "BatchAgentEndpointRequest":
		return "AgentEndpointResponse"
	case request == "ServiceQueryRequest":
		return "QueryServiceResponse"
	case len(request) > len(suffix) && request[len(request)-len(suffix):] == suffix:
		return request[:len(request)-len(suffix)] + "Response"
	}
	return "ErrorResponse"
}
