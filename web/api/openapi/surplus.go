package openapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Writes reports whether the operation can change the server.
func (o *Operation) Writes() bool { return o.Method != http.MethodGet && !o.OnlyReads }

// DecodeWrite is Decode for an operation that writes. It also refuses input that the operation would drop, so that the write
// would differ from what the request says: a condition or a body that it doesn't have, and an empty value.
// `same` has further values that mean the same as those of the query, such as the ID of a namespace that the query names.
func (o *Operation) DecodeWrite(c *fiber.Ctx, in any, same url.Values) error {
	v := reflect.ValueOf(in).Elem()
	fields := fieldsOf(v.Type())
	if err := decode(c, v, fields); err != nil {
		return err
	}
	if err := checkEmpty(c, v, fields); err != nil {
		return err
	}
	if err := o.checkConditions(c, fields); err != nil {
		return err
	}
	if slices.ContainsFunc(fields, func(f field) bool { return f.source == "body" }) {
		return nil
	}
	return checkSurplusBody(c, v, fields, same)
}

// checkConditions refuses the conditional headers that the operation doesn't evaluate. If-Modified-Since and If-Range are
// not among them, because RFC 9110 has servers ignore these in a write.
func (o *Operation) checkConditions(c *fiber.Ctx, fields []field) error {
	for _, name := range []string{fiber.HeaderIfMatch, fiber.HeaderIfNoneMatch, fiber.HeaderIfUnmodifiedSince} {
		value := c.Get(name)
		isHarmless := value == "*" && (name == fiber.HeaderIfMatch || name == fiber.HeaderIfNoneMatch && o.OnlyCreates)
		if value == "" || isHarmless || slices.ContainsFunc(fields, func(f field) bool { return f.name == name }) {
			continue
		}
		return fault.New(fault.Invalid, "this operation doesn't support the header %s; %s", name, o.conditionHint(fields))
	}
	return nil
}

func (o *Operation) conditionHint(fields []field) string {
	var names []string
	for _, f := range fields {
		if strings.HasPrefix(strings.ToLower(f.name), "if") || f.name == "preview" {
			names = append(names, f.name)
		}
	}
	if o.BodyConditions != "" {
		names = append(names, o.BodyConditions)
	}
	if names == nil {
		return "remove it to write without a condition"
	}
	return "put the condition in " + strings.Join(names, " or ")
}

// checkSurplusBody refuses the body of an operation that has none, unless it says nothing or only repeats the parameters in v.
func checkSurplusBody(c *fiber.Ctx, v reflect.Value, fields []field, same url.Values) error {
	said, ok := parseSurplus(c.Body())
	if !ok {
		return fault.New(fault.Invalid, "this operation has no body; %s", parameterHint(fields)).WithCode(fault.CodeUnknownField)
	}
	asSent, _ := url.ParseQuery(string(c.Request().URI().QueryString())) // the valid parameters are enough
	for _, name := range slices.Sorted(maps.Keys(said)) {
		values := said[name]
		i := slices.IndexFunc(fields, func(f field) bool { return f.name == name && f.source != "header" })
		isUnset := strings.Join(values, "") == ""
		switch {
		case i < 0 && (isUnset || slices.Equal(values, []string{"false"})):
		case i < 0:
			return fault.New(fault.Invalid, "this operation has no body, and no parameter %.100q; %s", name, parameterHint(fields)).
				WithCode(fault.CodeUnknownField)
		case isUnset && fields[i].empty != "refused":
		case !isUnset && (slices.Equal(values, same[name]) || slices.Equal(values, asSent[name]) || fields[i].has(v, values)):
		default:
			return fault.New(fault.Invalid, "this operation has no body; put %s in the %s", name, fields[i].source).WithCode(fault.CodeUnknownField)
		}
	}
	return nil
}

func parameterHint(fields []field) string {
	if names := parameterNames(fields); names != nil {
		return "its parameters belong in the query: " + strings.Join(names, ", ")
	}
	return "remove it"
}

// has reports whether the field of the input struct v already has these values.
func (f *field) has(v reflect.Value, values []string) bool {
	parsed := reflect.New(f.typ).Elem()
	return f.set(parsed, values) == nil && reflect.DeepEqual(parsed.Interface(), v.FieldByIndex(f.index).Interface())
}

// parseSurplus reads a JSON object or a form as the parameters that it would be in a query. It ignores Content-Type,
// because curl -d sends that of a form for any body.
func parseSurplus(body []byte) (said url.Values, ok bool) {
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	if json.Valid(body) {
		return parseSurplusJSON(body)
	}
	if bytes.ContainsAny(body[:min(1, len(body))], `{["`) {
		return nil, false
	}
	said, err := url.ParseQuery(string(body))
	for part := range bytes.SplitSeq(body, []byte("&")) {
		if name := string(part); said.Has(name) { // a switch without "="
			said.Set(name, "true")
		}
	}
	return said, err == nil
}

func parseSurplusJSON(body []byte) (said url.Values, ok bool) {
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	var value any
	if d.Decode(&value) != nil {
		return nil, false
	}
	object, isObject := value.(map[string]any)
	if !isObject {
		list, isList := value.([]any)
		return nil, value == nil || value == "" || isList && len(list) == 0
	}
	said = url.Values{}
	for name, value := range object {
		items, isList := value.([]any)
		if !isList {
			items = []any{value}
		}
		for _, item := range items {
			if item != nil {
				said.Add(name, fmt.Sprint(item))
			}
		}
	}
	return said, true
}
