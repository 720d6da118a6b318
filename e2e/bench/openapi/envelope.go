package openapi

import (
	"bytes"
	"encoding/json"

	"github.com/valyala/fasthttp"
)

// envelope is the format of all responses of the v2 and v3 APIs.
type envelope[T any] struct {
	Code    *int   `json:"code"`
	Message string `json:"message"`
	Data    T      `json:"data"`
}

func (e *envelope[T]) succeeded() bool { return e.Code != nil && *e.Code == 0 }

// decodeData returns the data of a successful v2 or v3 response.
func decodeData[T any](status int, body []byte) (T, error) {
	var e envelope[T]
	if status != fasthttp.StatusOK || json.Unmarshal(body, &e) != nil || !e.succeeded() {
		return e.Data, unexpected(status, body)
	}
	return e.Data, nil
}

// expectText checks a v1 response that is a single word.
func expectText(status int, body []byte, want string) error {
	if status != fasthttp.StatusOK || string(bytes.TrimSpace(body)) != want {
		return unexpected(status, body)
	}
	return nil
}

// expectData checks a v2 or v3 response whose data is a single value.
func expectData[T comparable](status int, body []byte, want T) error {
	got, err := decodeData[T](status, body)
	if err != nil {
		return err
	}
	if got != want {
		return unexpected(status, body)
	}
	return nil
}
