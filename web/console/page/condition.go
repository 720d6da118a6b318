package page

// A form that replaces or deletes something sends a condition: a hidden field that says what its page showed. The operations
// take an empty condition as none, so handlers read conditions only with the functions in this file.

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
)

// noCondition returns the Invalid fault that refuses a form whose condition is missing or malformed.
func (r *Request) noCondition() error {
	return fault.New(fault.Invalid, "%s", r.Words.Faults.NoCondition)
}

// Condition returns a condition that is a text, such as a digest. It returns an Invalid fault if the field is empty.
func (r *Request) Condition(name string) (string, error) {
	text := r.Value(name)
	if text == "" {
		return "", r.noCondition()
	}
	return text, nil
}

// NumberCondition is like Condition for a number that can be 0, such as the count of a request's updates.
func (r *Request) NumberCondition(name string) (uint64, error) {
	n, err := strconv.ParseUint(r.Value(name), 10, 63)
	if err != nil {
		return 0, r.noCondition()
	}
	return n, nil
}

// PositiveCondition is like NumberCondition for a number that is never 0, such as a revision or a time.
func (r *Request) PositiveCondition(name string) (uint64, error) {
	return r.ParsePositiveCondition(r.Value(name))
}

// ParsePositiveCondition is PositiveCondition for a number that is only a part of a field's value.
func (r *Request) ParsePositiveCondition(text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil || n == 0 {
		return 0, r.noCondition()
	}
	return n, nil
}

// FieldsCondition is like Condition for the values that the fields of a form showed, encoded as a query. The query must
// have all `required` names. Without those, it can be empty, but the form must still send it.
func (r *Request) FieldsCondition(name string, required ...string) (url.Values, error) {
	shown, err := url.ParseQuery(r.Ctx.FormValue(name))
	isIncomplete := slices.ContainsFunc(required, func(field string) bool { return !shown.Has(field) })
	if err != nil || isIncomplete || len(r.Values(name)) == 0 {
		return nil, r.noCondition()
	}
	return shown, nil
}
