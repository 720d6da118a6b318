package openapi

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/fault"
)

type allFieldTypes struct {
	Text     string   `query:"text" doc:"x"`
	Required string   `query:"required" required:"true" doc:"x"`
	Word     string   `query:"word" enum:"a,b" default:"a" doc:"x"`
	Number   int      `query:"number" default:"7" min:"1" max:"10" doc:"x"`
	Big      int64    `query:"big" doc:"x"`
	Unsigned uint64   `query:"unsigned" doc:"x"`
	Flag     bool     `query:"flag" doc:"x"`
	Words    []string `query:"words" max:"3" doc:"x"`
	Numbers  []int64  `query:"numbers" max:"3" doc:"x"`
	Header   string   `header:"X-Head" doc:"x"`
}

// decodeTestQuery decodes a request with the given query and X-Head header.
func decodeTestQuery(query, header string) (allFieldTypes, error) {
	app := fiber.New()
	ctx := &fasthttp.RequestCtx{}
	ctx.Request.SetRequestURI("/?" + query)
	if header != "" {
		ctx.Request.Header.Set("X-Head", header)
	}
	c := app.AcquireCtx(ctx)
	defer app.ReleaseCtx(c)
	var in allFieldTypes
	err := Decode(c, &in)
	return in, err
}

func TestParameterDecodingAndErrors(t *testing.T) {
	in, err := decodeTestQuery("text=a+b%C3%A9&required=x&word=b&number=3&big=-5&unsigned=8&flag=true&words=a,b&words=c&numbers=1,,2", "head")
	if err != nil || in.Text != "a bé" || in.Word != "b" || in.Number != 3 || in.Big != -5 || in.Unsigned != 8 || !in.Flag ||
		strings.Join(in.Words, " ") != "a b c" || len(in.Numbers) != 2 || in.Header != "head" {
		t.Errorf("got %+v, %v", in, err)
	}
	if in, err = decodeTestQuery("required=x&number=&flag=", ""); err != nil || in.Number != 7 || in.Word != "a" || in.Flag {
		t.Errorf("defaults: got %+v, %v", in, err)
	}
	for query, want := range map[string]string{
		"":                           `parameter "required" is required: x`,
		"required=x&nmber=1":         `unknown parameter "nmber", expected one of text, required, word, number, big, unsigned, flag, words, numbers`,
		"required=x&number=x":        `parameter "number" is "x", must be an integer`,
		"required=x&number=11":       `parameter "number" is 11, must be from 1 to 10`,
		"required=x&number=0":        `parameter "number" is 0, must be from 1 to 10`,
		"required=x&unsigned=-1":     `parameter "unsigned" is "-1", must be a non-negative integer`,
		"required=x&flag=maybe":      `parameter "flag" is "maybe", must be true or false`,
		"required=x&word=c":          `parameter "word" is "c", must be one of a, b`,
		"required=x&required=y":      `parameter "required" must not be repeated (2 values)`,
		"required=%ff":               `parameter "required" must be UTF-8`,
		"required=x&words=a,b,c,d":   `parameter "words" has 4 values, at most 3 are allowed`,
		"required=x&numbers=1,two,3": `parameter "numbers" contains "two", must contain only integers`,
	} {
		if _, err := decodeTestQuery(query, ""); fault.KindOf(err) != fault.Invalid || fault.TextOf(err) != want {
			t.Errorf("%q: got %v", query, err)
		}
	}
}

func TestBodyDecodingAndErrors(t *testing.T) {
	for body, want := range map[string]string{
		"":                                      "the request body is required and must be a JSON object",
		" \n":                                   "the request body is required and must be a JSON object",
		"{":                                     "invalid JSON in the request body: unexpected end",
		`{"configs":`:                           "invalid JSON in the request body: unexpected end",
		"{]":                                    "invalid JSON in the request body: at byte 2 invalid character ']' looking for beginning of object key string",
		`{"configs":[]} x`:                      "the request body has unexpected data after the JSON object, at byte 15",
		`{"configs":[]}{}`:                      "the request body has unexpected data after the JSON object, at byte 15",
		`[]`:                                    "the request body is a JSON array, must be an object",
		`{"configs":7}`:                         `field "configs" of the request body is a JSON number, must be of type array`,
		`{"configs":[{"dataId":7}]}`:            `field "configs.dataId" of the request body is a JSON number, must be of type string`,
		`{"configs":[{"dataid":"a","x":1}]}`:    `invalid request body: unknown field "x"`,
		"{\"configs\":[{\"dataId\":\"\xff\"}]}": "the request body must be UTF-8",
	} {
		var in struct {
			Configs []struct {
				DataID string `json:"dataId"`
			} `json:"configs"`
		}
		if err := DecodeBody([]byte(body), &in); fault.KindOf(err) != fault.Invalid || fault.TextOf(err) != want {
			t.Errorf("%q: got %q", body, fault.TextOf(err))
		}
	}
}

func FuzzQuery(f *testing.F) {
	for _, q := range []string{"required=x&number=3", "a=%", "words=a,,b&numbers=1,2", "required=%ff&flag=1", "&&=&=x", "big=9223372036854775808"} {
		f.Add(q)
	}
	f.Fuzz(func(t *testing.T, query string) {
		in, err := decodeTestQuery(strings.ReplaceAll(query, "#", ""), "")
		if err != nil {
			if fault.KindOf(err) != fault.Invalid || !utf8.ValidString(fault.TextOf(err)) {
				t.Fatalf("%q: %v", query, err)
			}
			return
		}
		if in.Required == "" || in.Number < 1 || in.Number > 10 || len(in.Words) > 3 || in.Word != "a" && in.Word != "b" || !utf8.ValidString(in.Text+in.Required) {
			t.Fatalf("%q became %+v", query, in)
		}
	})
}
