package components

import "context"

// FieldFormPage is the hidden field with the address of WithFormPage.
const FieldFormPage = "formPage"

type formPageKey struct{}

// WithFormPage returns a context in which all forms send the address of their page, unless that is "". It is for a page that
// answers a form, because a browser without scripts then has the form's action as its address.
func WithFormPage(ctx context.Context, address string) context.Context {
	return context.WithValue(ctx, formPageKey{}, address)
}

func formPageOf(ctx context.Context) string {
	address, _ := ctx.Value(formPageKey{}).(string)
	return address
}
