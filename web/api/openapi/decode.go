package openapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// field is a part of a request, defined by the tags of an input struct:
//
//	Page int `query:"page" default:"1" min:"1" max:"100000" doc:"the page, from 1"`
//
// Sources are query, path and header; a field with the tag body is the JSON body. Supported types are string,
// int, int64, uint64, bool, []string (comma-separated or repeated) and []int64.
//
// For a read, an empty parameter is unset. A write refuses it, unless it has the tag `empty:"allowed"`: see checkEmpty.
type field struct {
	index    []int
	source   string // "query", "path", "header" or "body"
	name     string
	doc      string
	fallback string
	required bool
	// empty is the value of the tag empty: "allowed", "refused" or "".
	empty    string
	min, max int64 // 0, 0 means no bounds; for lists, they limit the length
	enum     []string
	typ      reflect.Type
	example  string
}

// fieldsOf returns the fields of an input struct in order, including those of embedded structs.
func fieldsOf(t reflect.Type) []field {
	var out []field
	for _, sf := range reflect.VisibleFields(t) {
		if sf.Anonymous {
			continue
		}
		f := field{index: sf.Index, doc: sf.Tag.Get("doc"), fallback: sf.Tag.Get("default"), typ: sf.Type, example: sf.Tag.Get("example")}
		for _, source := range []string{"query", "path", "header", "body"} {
			if name, ok := sf.Tag.Lookup(source); ok {
				f.source, f.name = source, name
			}
		}
		if f.source == "" {
			continue
		}
		f.required = sf.Tag.Get("required") == "true" || f.source == "path"
		f.empty = sf.Tag.Get("empty")
		f.min, _ = strconv.ParseInt(sf.Tag.Get("min"), 10, 64)
		f.max, _ = strconv.ParseInt(sf.Tag.Get("max"), 10, 64)
		if e := sf.Tag.Get("enum"); e != "" {
			f.enum = strings.Split(e, ",")
		}
		out = append(out, f)
	}
	return out
}

// Decode parses the request into `in`, a pointer to an input struct. For an invalid parameter, it returns an
// Invalid fault that contains the value and the expected form. It rejects unknown parameters, too, because a
// misspelled filter would otherwise return everything.
func Decode(c *fiber.Ctx, in any) error {
	v := reflect.ValueOf(in).Elem()
	return decode(c, v, fieldsOf(v.Type()))
}

func decode(c *fiber.Ctx, v reflect.Value, fields []field) error {
	query, err := queryOf(c, fields)
	if err != nil {
		return err
	}
	for _, f := range fields {
		var values []string
		switch f.source {
		case "query":
			values = query[f.name]
			if f.typ.Kind() == reflect.Bool && len(values) == 1 && values[0] == "" && isBare(c, f.name) {
				values = []string{"true"}
			}
		case "path":
			part, err := url.PathUnescape(c.Params(f.name))
			if err != nil {
				return fault.Wrap(fault.Invalid, err, "path parameter %s is %q: every %% must start a percent-encoded character", f.name, c.Params(f.name))
			}
			values = []string{strings.Clone(part)}
		case "header":
			if h := c.Get(f.name); h != "" {
				values = []string{strings.Clone(h)}
			}
		case "body":
			if err := DecodeBody(c.Body(), v.FieldByIndex(f.index).Addr().Interface()); err != nil {
				return withPlaceOfField(err, fields)
			}
			continue
		}
		if err := f.set(v.FieldByIndex(f.index), values); err != nil {
			return err
		}
	}
	return nil
}

// isBare reports whether the query has a parameter without "=", as in ?dryRun. That turns a switch on.
func isBare(c *fiber.Ctx, name string) bool {
	return slices.Contains(strings.Split(string(c.Request().URI().QueryString()), "&"), name)
}

func queryOf(c *fiber.Ctx, fields []field) (map[string][]string, error) {
	query := make(map[string][]string)
	var unknown string
	for k, v := range c.Context().QueryArgs().All() {
		name := string(k)
		known := slices.ContainsFunc(fields, func(f field) bool { return f.source == "query" && f.name == name })
		if !known && unknown == "" && name != "" {
			unknown = name
		}
		query[name] = append(query[name], string(v))
	}
	if unknown != "" {
		if isFieldOfBody(fields, unknown) {
			return nil, fault.New(fault.Invalid, "unknown parameter %q: put it in the JSON body", unknown).WithCode(fault.CodeUnknownParameter)
		}
		names := parameterNames(fields)
		if len(names) == 0 {
			return nil, fault.New(fault.Invalid, "unknown parameter %q: this operation has no parameters", unknown).WithCode(fault.CodeUnknownParameter)
		}
		return nil, fault.New(fault.Invalid, "unknown parameter %q, expected one of %s", unknown, strings.Join(names, ", ")).WithCode(fault.CodeUnknownParameter)
	}
	return query, nil
}

func parameterNames(fields []field) (names []string) {
	for _, f := range fields {
		if f.source == "query" {
			names = append(names, f.name)
		}
	}
	return names
}

func isFieldOfBody(fields []field, name string) bool {
	i := slices.IndexFunc(fields, func(f field) bool { return f.source == "body" && f.typ.Kind() == reflect.Struct })
	return i >= 0 && slices.ContainsFunc(reflect.VisibleFields(fields[i].typ), func(sf reflect.StructField) bool {
		jsonName, _, _ := strings.Cut(sf.Tag.Get("json"), ",")
		return jsonName == name
	})
}

// withPlaceOfField adds a hint to the error about an unknown field of the body, if the query has a parameter of that name.
func withPlaceOfField(err error, fields []field) error {
	if fault.CodeOf(err) != fault.CodeUnknownField {
		return err
	}
	for _, name := range parameterNames(fields) {
		if strings.HasSuffix(fault.TextOf(err), strconv.Quote(name)) {
			return fault.Wrap(fault.Invalid, err, "%s; put it in the query", fault.TextOf(err)).WithCode(fault.CodeUnknownField)
		}
	}
	return err
}

func (f *field) set(to reflect.Value, values []string) error {
	if isList(f.typ) {
		return f.setList(to, values)
	}
	if len(values) > 1 {
		return fault.New(fault.Invalid, "parameter %q must not be repeated (%d values)", f.name, len(values))
	}
	text := f.fallback
	if len(values) == 1 && values[0] != "" {
		text = values[0]
	}
	if text == "" {
		if f.required {
			return fault.New(fault.Invalid, "parameter %q is required: %s", f.name, f.doc)
		}
		return nil
	}
	if !utf8.ValidString(text) {
		return fault.New(fault.Invalid, "parameter %q must be UTF-8", f.name)
	}
	if len(f.enum) > 0 && !slices.Contains(f.enum, text) {
		return fault.New(fault.Invalid, "parameter %q is %q, must be one of %s", f.name, text, strings.Join(f.enum, ", "))
	}
	switch f.typ.Kind() {
	case reflect.String:
		to.SetString(text)
	case reflect.Bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return fault.New(fault.Invalid, "parameter %q is %q, must be true or false", f.name, text)
		}
		to.SetBool(b)
	case reflect.Int, reflect.Int64:
		n, err := f.number(text)
		if err != nil {
			return err
		}
		to.SetInt(n)
	case reflect.Uint64:
		n, err := f.number(text)
		if err != nil || n < 0 {
			return fault.New(fault.Invalid, "parameter %q is %q, must be a non-negative integer", f.name, text)
		}
		to.SetUint(uint64(n))
	default:
		return fmt.Errorf("unsupported input type %s", f.typ)
	}
	return nil
}

func (f *field) setList(to reflect.Value, values []string) error {
	var parts []string
	for _, v := range values {
		for p := range strings.SplitSeq(v, ",") {
			if p != "" {
				parts = append(parts, p)
			}
		}
	}
	if f.max > 0 && int64(len(parts)) > f.max {
		return fault.New(fault.Invalid, "parameter %q has %d values, at most %d are allowed", f.name, len(parts), f.max)
	}
	for _, p := range parts {
		if f.typ.Elem().Kind() == reflect.Int64 {
			n, err := strconv.ParseInt(p, 10, 64)
			if err != nil {
				return fault.New(fault.Invalid, "parameter %q contains %q, must contain only integers", f.name, p)
			}
			to.Set(reflect.Append(to, reflect.ValueOf(n)))
			continue
		}
		if !utf8.ValidString(p) {
			return fault.New(fault.Invalid, "parameter %q must be UTF-8", f.name)
		}
		to.Set(reflect.Append(to, reflect.ValueOf(p)))
	}
	return nil
}

func (f *field) number(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, fault.New(fault.Invalid, "parameter %q is %q, must be an integer", f.name, text)
	}
	if (f.min != 0 || f.max != 0) && (n < f.min || n > f.max) {
		return 0, fault.New(fault.Invalid, "parameter %q is %d, must be from %d to %d", f.name, n, f.min, f.max)
	}
	return n, nil
}

func isList(t reflect.Type) bool { return t.Kind() == reflect.Slice }

// DecodeBody parses a single JSON value. Unknown fields and data after the value are rejected.
func DecodeBody(body []byte, to any) error {
	if len(bytes.TrimSpace(body)) == 0 {
		return fault.New(fault.Invalid, "the request body is required and must be a JSON object")
	}
	if !utf8.Valid(body) {
		return fault.New(fault.Invalid, "the request body must be UTF-8").WithCode(config.CodeEncoding)
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(to); err != nil {
		return bodyFault(err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return fault.New(fault.Invalid, "the request body has unexpected data after the JSON object, at byte %d", d.InputOffset())
	}
	return nil
}

func bodyFault(err error) error {
	var syntax *json.SyntaxError
	var typ *json.UnmarshalTypeError
	switch {
	case errors.As(err, &syntax):
		return fault.Wrap(fault.Invalid, err, "invalid JSON in the request body: at byte %d %s", syntax.Offset, syntax.Error())
	case errors.As(err, &typ) && typ.Field == "":
		return fault.Wrap(fault.Invalid, err, "the request body is a JSON %s, must be an %s", typ.Value, typeName(typ.Type))
	case errors.As(err, &typ):
		return fault.Wrap(fault.Invalid, err, "field %q of the request body is a JSON %s, must be of type %s", typ.Field, typ.Value, typeName(typ.Type))
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fault.Wrap(fault.Invalid, err, "invalid JSON in the request body: unexpected end")
	}
	reason := strings.TrimPrefix(err.Error(), "json: ")
	invalid := fault.Wrap(fault.Invalid, err, "invalid request body: %s", reason)
	if strings.HasPrefix(reason, "unknown field ") { // package json has no type for this error
		return invalid.WithCode(fault.CodeUnknownField)
	}
	return invalid
}

func typeName(t reflect.Type) string {
	if s := schemaOf(t, nil); s.Type != nil {
		return fmt.Sprint(s.Type)
	}
	return "object"
}
