package openapi

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/fault"
)

type deletionIn struct {
	Namespace  string   `query:"namespace" empty:"allowed" doc:"x"`
	Group      string   `query:"group" default:"DEFAULT_GROUP" doc:"x"`
	Gray       string   `query:"gray" empty:"refused" doc:"x"`
	Tags       []string `query:"tags" doc:"x"`
	DryRun     bool     `query:"dryRun" doc:"x"`
	IfRevision uint64   `query:"ifRevision" doc:"x"`
}

type creationIn struct {
	DryRun bool `query:"dryRun" doc:"x"`
	Body   struct {
		Name    string `json:"name"`
		Changes []struct {
			IfMD5      string `json:"ifMd5" empty:"refused"`
			IfRevision uint64 `json:"ifRevision" empty:"refused"`
		} `json:"changes"`
	} `body:"true"`
}

// testWrite is a request to a server on which the namespace of the query has the ID "id".
type testWrite struct {
	query, body, header string
}

func (r testWrite) decode(o Operation, in any) error {
	app := fiber.New()
	ctx := &fasthttp.RequestCtx{}
	ctx.Request.Header.SetMethod(http.MethodPost)
	ctx.Request.SetRequestURI("/?" + r.query)
	ctx.Request.SetBodyString(r.body)
	if name, value, ok := strings.Cut(r.header, ": "); ok {
		ctx.Request.Header.Set(name, value)
	}
	c := app.AcquireCtx(ctx)
	defer app.ReleaseCtx(c)
	return o.DecodeWrite(c, in, url.Values{"namespace": {"id"}})
}

func TestWriteAcceptsSurplusThatChangesNothing(t *testing.T) {
	for name, r := range map[string]testWrite{
		"an empty object":             {body: " {}\n"},
		"null":                        {body: "null"},
		"an empty list":               {body: "[]"},
		"a byte order mark":           {body: "\ufeff{}"},
		"JSON that repeats the query": {query: "group=a&ifRevision=7&dryRun=1", body: `{"group":"a","ifRevision":7,"dryRun":true}`},
		"a form that repeats it":      {query: "group=a+b&dryRun", body: "group=a%20b&dryRun"},
		"a repeated list":             {query: "tags=a,b", body: `{"tags":["a","b"]}`},
		"a default":                   {body: `{"group":"DEFAULT_GROUP","dryRun":false}`},
		"the ID of the namespace":     {query: "namespace=Name", body: `{"namespace":"id"}`},
		"unset options":               {query: "namespace=", body: `{"tags":[],"gray":null,"group":"","other":"","force":false}`},
		"If-Match for any":            {header: "If-Match: *"},
		"If-Modified-Since":           {header: "If-Modified-Since: Thu, 01 Jan 2015 00:00:00 GMT"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := r.decode(Operation{}, &deletionIn{}); err != nil {
				t.Errorf("%+v: got %v, want no error", r, err)
			}
		})
	}
}

func TestWriteRefusesWhatItWouldDropAndSaysWhereItBelongs(t *testing.T) {
	const parameters = "its parameters belong in the query: namespace, group, gray, tags, dryRun, ifRevision"
	for _, row := range []struct {
		name    string
		request testWrite
		hasBody bool
		want    string
	}{
		{name: "a switch in JSON", request: testWrite{body: `{"dryRun":true}`}, want: "this operation has no body; put dryRun in the query"},
		{name: "a bare switch in a form", request: testWrite{body: "dryRun"}, want: "put dryRun in the query"},
		{name: "a switch that contradicts", request: testWrite{query: "dryRun", body: `{"dryRun":false}`}, want: "put dryRun in the query"},
		{name: "another namespace", request: testWrite{body: "namespace=prod"}, want: "put namespace in the query"},
		{name: "an empty selector in the body", request: testWrite{body: `{"gray":""}`}, want: "put gray in the query"},
		{name: "an unknown field", request: testWrite{body: `{"force":true}`}, want: `no parameter "force"; ` + parameters},
		{name: "broken JSON", request: testWrite{body: `{"dryRun":true`}, want: "this operation has no body; " + parameters},
		{name: "a list", request: testWrite{body: `["a"]`}, want: "this operation has no body; " + parameters},
		{name: "an empty selector", request: testWrite{query: "gray="}, want: `parameter "gray" is empty; give it a value, or leave it out`},
		{name: "a bare selector", request: testWrite{query: "gray"}, want: `parameter "gray" is empty`},
		{name: "an empty switch", request: testWrite{query: "dryRun="}, want: `parameter "dryRun" is empty`},
		{name: "an empty item", request: testWrite{query: "tags=a&tags=,"}, want: `parameter "tags" is empty`},
		{name: "an empty parameter with a default", request: testWrite{query: "group="}, want: `parameter "group" is empty`},
		{name: "the revision 0", request: testWrite{query: "ifRevision=00"}, want: `parameter "ifRevision" is 0`},
		{name: "an empty field", request: testWrite{body: `{"changes":[{},{"IFMD5":""}]}`}, hasBody: true, want: `field "ifMd5" is empty`},
		{name: "a field that is 0", request: testWrite{body: `{"changes":[{"ifRevision":0}]}`}, hasBody: true, want: `"ifRevision" is 0`},
		{name: "If-Match", request: testWrite{header: `If-Match: "a"`}, want: "the header If-Match; put the condition in ifRevision"},
		{name: "If-None-Match", request: testWrite{header: "If-None-Match: *"}, want: "the header If-None-Match"},
		{
			name: "If-Unmodified-Since", request: testWrite{header: "If-Unmodified-Since: x", body: "{}"}, hasBody: true,
			want: "the header If-Unmodified-Since; remove it to write without a condition",
		},
		{name: "a parameter in the body", request: testWrite{body: `{"dryRun":true}`}, hasBody: true, want: `"dryRun"; put it in the query`},
		{name: "a field in the query", request: testWrite{query: "name=a", body: "{}"}, hasBody: true, want: `"name": put it in the JSON body`},
	} {
		t.Run(row.name, func(t *testing.T) {
			var in any = &deletionIn{}
			if row.hasBody {
				in = &creationIn{}
			}
			err := row.request.decode(Operation{}, in)
			if fault.KindOf(err) != fault.Invalid || !strings.Contains(fault.TextOf(err), row.want) {
				t.Errorf("%+v: got %v, want an Invalid fault with %q", row.request, err, row.want)
			}
		})
	}
}

func TestSwitchWithoutValueIsOn(t *testing.T) {
	for query, want := range map[string]bool{"dryRun": true, "group=a&dryRun&tags=b": true, "dryRun=false": false, "group=dryRun": false} {
		var in deletionIn
		if err := (testWrite{query: query}).decode(Operation{}, &in); err != nil || in.DryRun != want {
			t.Errorf("?%s: got dryRun = %v, %v, want %v", query, in.DryRun, err, want)
		}
	}
}

func TestWriteRefusesEmptyHeader(t *testing.T) {
	var in struct {
		IfMatch string `header:"If-Match" doc:"x"`
	}
	if err := (testWrite{header: "If-Match: "}).decode(Operation{}, &in); !strings.Contains(fault.TextOf(err), `header "If-Match" is empty`) {
		t.Errorf("got %v, want a refusal of the empty header", err)
	}
}

func TestNullAndEmptyValuesThatClearAreAccepted(t *testing.T) {
	r := testWrite{body: `{"name":"","changes":[{"ifMd5":null},{"ifRevision":7}]}`}
	if err := r.decode(Operation{}, &creationIn{}); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}

func TestCreationMeetsIfNoneMatch(t *testing.T) {
	r := testWrite{header: "If-None-Match: *", body: "{}"}
	if err := r.decode(Operation{OnlyCreates: true}, &creationIn{}); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}

func FuzzSurplusBody(f *testing.F) {
	for _, body := range []string{"{}", `{"dryRun":true}`, "dryRun&a=%", `{"tags":[[1],{}]}`, "\xff=1", `"`} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		var in deletionIn
		err := testWrite{body: body}.decode(Operation{}, &in)
		if err != nil && (fault.KindOf(err) != fault.Invalid || !utf8.ValidString(fault.TextOf(err))) {
			t.Fatalf("%q: got %v, want an Invalid fault in UTF-8", body, err)
		}
		if in.DryRun || in.Group != "DEFAULT_GROUP" {
			t.Fatalf("%q: got %+v, want the body to set nothing", body, in)
		}
	})
}
