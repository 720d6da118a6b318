package nacre

import "github.com/nacre-server/nacre/server/base/apitypes"

// pageIn are the parameters that select a page of a list.
type pageIn struct {
	Page int `query:"page" default:"1" min:"1" max:"10000000" doc:"page number, from 1"`
	Size int `query:"size" default:"50" min:"1" max:"500" doc:"page size"`
}

// pageCount returns the number of pages needed for `total` rows.
func (in *pageIn) pageCount(total int) int { return (total + in.Size - 1) / in.Size }

// notNil returns list, or an empty list instead of nil, which would be sent as null.
func notNil(list []string) []string {
	if list == nil {
		return []string{}
	}
	return list
}

// existedAnswer is the response to a deletion. That of a namespace has further fields, and the same name in the OpenAPI document.
type existedAnswer apitypes.NamespaceDeletion

// operatorIn is the user who makes a change.
type operatorIn struct {
	Operator string `query:"operator" empty:"allowed" doc:"user to record in the history" example:"alice"`
}
