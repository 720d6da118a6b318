package openapi

// An empty value or 0 comes from an unset variable of a script. A write that took it for "not set" would lose its condition, or
// act on something else.

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
)

// checkEmpty refuses the parameters and headers of a write that are empty or 0, except those with the tag `empty:"allowed"`. In a body,
// most empty values clear something, so only fields with the tag `empty:"refused"` are refused. v has the decoded input.
func checkEmpty(c *fiber.Ctx, v reflect.Value, fields []field) error {
	for i := range fields {
		f := &fields[i]
		switch {
		case f.source == "body":
			if err := checkEmptyFields(c.Body(), f.typ); err != nil {
				return err
			}
		case f.required || f.empty == "allowed":
		case f.source == "header" && hasEmptyHeader(c, f.name):
			return emptyFault("header", f.name, "empty")
		case f.source == "query":
			if word := f.emptiness(c, v.FieldByIndex(f.index)); word != "" {
				return emptyFault("parameter", f.name, word)
			}
		}
	}
	return nil
}

// emptiness returns "empty" or "0" if the query gives the parameter such a value, otherwise "".
func (f *field) emptiness(c *fiber.Ctx, decoded reflect.Value) string {
	values := c.Context().QueryArgs().PeekMulti(f.name)
	isBlank := func(value []byte) bool { return len(bytes.Trim(value, " ,")) == 0 }
	switch {
	case len(values) == 0, decoded.Kind() == reflect.Bool && decoded.Bool() && isBare(c, f.name):
		return ""
	case slices.ContainsFunc(values, isBlank):
		return "empty"
	case (decoded.CanInt() || decoded.CanUint()) && decoded.IsZero():
		return "0"
	}
	return ""
}

func hasEmptyHeader(c *fiber.Ctx, name string) bool {
	return slices.ContainsFunc(c.Request().Header.PeekAll(name), func(value []byte) bool { return len(value) == 0 })
}

// checkEmptyFields checks a valid body of the type t. Only the few types with such fields pay for parsing it again.
func checkEmptyFields(body []byte, t reflect.Type) error {
	shadow := shadowOf(t)
	if shadow == nil {
		return nil
	}
	given := reflect.New(shadow)
	if err := json.Unmarshal(body, given.Interface()); err != nil {
		return bodyFault(err)
	}
	return findEmpty(given.Elem())
}

// shadowOf returns a type that has only the fields of t that refuse an empty value, as pointers, and the lists and objects around them.
// It returns nil if there are none.
func shadowOf(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Slice {
		if item := shadowOf(t.Elem()); item != nil {
			return reflect.SliceOf(item)
		}
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	var kept []reflect.StructField
	for _, sf := range reflect.VisibleFields(t) {
		switch {
		case sf.Anonymous:
		case sf.Tag.Get("empty") == "refused":
			kept = append(kept, reflect.StructField{Name: sf.Name, Type: reflect.PointerTo(sf.Type), Tag: sf.Tag})
		case sf.IsExported() && shadowOf(sf.Type) != nil:
			kept = append(kept, reflect.StructField{Name: sf.Name, Type: shadowOf(sf.Type), Tag: sf.Tag})
		}
	}
	if kept == nil {
		return nil
	}
	return reflect.StructOf(kept)
}

// findEmpty returns a fault for the first field in a value of a shadowOf type that was sent as "" or 0. null counts as left out.
func findEmpty(v reflect.Value) error {
	if v.Kind() == reflect.Slice {
		for _, item := range v.Seq2() {
			if err := findEmpty(item); err != nil {
				return err
			}
		}
		return nil
	}
	for sf, value := range v.Fields() {
		name, _, _ := strings.Cut(sf.Tag.Get("json"), ",")
		switch {
		case value.Kind() != reflect.Pointer:
			if err := findEmpty(value); err != nil {
				return err
			}
		case value.IsNil() || !value.Elem().IsZero():
		case value.Elem().Kind() == reflect.String:
			return emptyFault("field", name, "empty")
		default:
			return emptyFault("field", name, "0")
		}
	}
	return nil
}

func emptyFault(place, name, word string) error {
	return fault.New(fault.Invalid, "%s %q is %s; give it a value, or leave it out", place, name, word)
}
