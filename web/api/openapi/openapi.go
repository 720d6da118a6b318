// Package openapi describes an API with tagged Go types. The same description is used to parse requests and to
// generate the OpenAPI document.
package openapi

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// document is an OpenAPI 3.1 document, reduced to the parts that this API uses.
type document struct {
	OpenAPI    string                          `json:"openapi"`
	Info       info                            `json:"info"`
	Servers    []server                        `json:"servers"`
	Security   []requirement                   `json:"security"`
	Paths      map[string]map[string]*openPath `json:"paths"`
	Components components                      `json:"components"`
}

type info struct {
	Title       string  `json:"title"`
	Version     string  `json:"version"`
	Description string  `json:"description"`
	License     license `json:"license"`
}

type license struct {
	Name       string `json:"name"`
	Identifier string `json:"identifier"`
}

type server struct {
	URL string `json:"url"`
}

// requirement has the name of a login as its only key. A request must meet one requirement of a list.
type requirement map[string][]string

type securityScheme struct {
	Type        string `json:"type"`
	Scheme      string `json:"scheme"`
	Description string `json:"description"`
}

type components struct {
	SecuritySchemes map[string]securityScheme `json:"securitySchemes"`
	Schemas         map[string]*schema        `json:"schemas"`
	Responses       map[string]openResponse   `json:"responses"`
}

type openPath struct {
	OperationID string                  `json:"operationId"`
	Summary     string                  `json:"summary"`
	Description string                  `json:"description,omitempty"`
	Tags        []string                `json:"tags"`
	Security    []requirement           `json:"security,omitzero"` // nil inherits the document's list
	Parameters  []parameter             `json:"parameters,omitempty"`
	RequestBody *requestBody            `json:"requestBody,omitempty"`
	Responses   map[string]openResponse `json:"responses"`
}

type parameter struct {
	Name        string  `json:"name"`
	In          string  `json:"in"`
	Description string  `json:"description"`
	Required    bool    `json:"required,omitempty"`
	Schema      *schema `json:"schema"`
	Style       string  `json:"style,omitempty"`
	Explode     *bool   `json:"explode,omitempty"`
	Example     string  `json:"example,omitempty"`
}

type requestBody struct {
	Required bool                 `json:"required"`
	Content  map[string]mediaType `json:"content"`
}

type openResponse struct {
	Ref         string               `json:"$ref,omitempty"`
	Description string               `json:"description,omitempty"`
	Content     map[string]mediaType `json:"content,omitempty"`
}

type mediaType struct {
	Schema  *schema `json:"schema"`
	Example any     `json:"example,omitempty"`
}

// API describes an API as a whole.
type API struct {
	Title, Version, Text string
	// Prefix is prepended to the paths of all operations.
	Prefix string
	// Tags group operations by the first segment of their path. Operations whose first segment isn't listed get
	// OtherTag.
	Tags     []string
	OtherTag string
	// Logins are the ways in which a request can authenticate.
	Logins []Login
	// Errors are the error responses by status.
	Errors     map[int]ErrorResponse
	Operations []Operation
}

// Login describes a scheme of the header Authorization, such as "bearer".
type Login struct {
	Scheme, Text string
}

// Events describes server-sent events whose data is the JSON of one type.
type Events struct {
	Names []string
	Data  reflect.Type
}

// ErrorResponse describes the response for an error status. All examples must have the same type.
type ErrorResponse struct {
	Text    string
	Example any
}

// Operation describes a method of a path.
type Operation struct {
	ID      string
	Method  string
	Path    string // below the prefix, with {name} for path parameters
	Summary string
	Text    string
	In      reflect.Type // input struct; see Decode
	Out     reflect.Type // nil if the response is not JSON
	Media   string       // content type of a response that is not JSON
	Example any          // example of the response
	Faults  []int        // error statuses besides 400, 500, 503 and those of a refused login
	Events  []Events     // what the response streams, if it consists of server-sent events
	NoLogin bool         // the operation ignores the logins of the API

	// OnlyReads marks a preview or check that isn't a GET only because it has a body.
	OnlyReads bool
	// OnlyCreates means that the operation never replaces anything, so that it always meets If-None-Match: *.
	OnlyCreates bool
	// BodyConditions names the fields of the body that make the write conditional, for the refusal of a conditional header.
	BodyConditions string
}

func (o *Operation) errorStatuses() []int {
	statuses := []int{http.StatusBadRequest, http.StatusInternalServerError, http.StatusServiceUnavailable}
	if !o.NoLogin {
		statuses = append(statuses, http.StatusUnauthorized, http.StatusForbidden)
	}
	return append(statuses, o.Faults...)
}

// Document returns the OpenAPI document of an API, as JSON.
func (a *API) Document() ([]byte, error) {
	d := document{
		OpenAPI: "3.1.0",
		Info:    info{Title: a.Title, Version: a.Version, Description: a.Text, License: license{Name: "Apache License 2.0", Identifier: "Apache-2.0"}},
		Servers: []server{{URL: "/"}},
		Paths:   make(map[string]map[string]*openPath),
		Components: components{
			SecuritySchemes: make(map[string]securityScheme),
			Schemas:         make(map[string]*schema),
			Responses:       make(map[string]openResponse),
		},
	}
	for _, login := range a.Logins {
		d.Security = append(d.Security, requirement{login.Scheme: {}})
		d.Components.SecuritySchemes[login.Scheme] = securityScheme{Type: "http", Scheme: login.Scheme, Description: login.Text}
	}
	named := d.Components.Schemas
	for i := range a.Operations {
		o := &a.Operations[i]
		p := &openPath{OperationID: o.ID, Summary: o.Summary, Description: o.Text, Tags: []string{a.tagOf(o)}, Responses: make(map[string]openResponse)}
		if o.NoLogin {
			p.Security = []requirement{}
		}
		for _, f := range fieldsOf(o.In) {
			if f.source == "body" {
				p.RequestBody = &requestBody{Required: true, Content: map[string]mediaType{"application/json": {Schema: schemaOf(f.typ, named)}}}
				continue
			}
			q := parameter{Name: f.name, In: f.source, Description: sentenceCase(f.doc), Required: f.required, Schema: f.schema(), Example: f.example}
			if isList(f.typ) {
				no := false
				q.Style, q.Explode = "form", &no
			}
			p.Parameters = append(p.Parameters, q)
		}
		p.Responses["200"] = o.success(named)
		for _, status := range o.errorStatuses() {
			key := strconv.Itoa(status)
			e := a.Errors[status]
			d.Components.Responses[key] = openResponse{
				Description: e.Text,
				Content:     map[string]mediaType{"application/json": {Schema: schemaOf(reflect.TypeOf(e.Example), named), Example: e.Example}},
			}
			p.Responses[key] = openResponse{Ref: "#/components/responses/" + key}
		}
		path := a.Prefix + o.Path
		if d.Paths[path] == nil {
			d.Paths[path] = make(map[string]*openPath)
		}
		d.Paths[path][strings.ToLower(o.Method)] = p
	}
	return json.MarshalIndent(d, "", "  ")
}

func (o *Operation) success(named map[string]*schema) openResponse {
	if o.Events != nil {
		return openResponse{Description: o.Summary, Content: map[string]mediaType{o.Media: {Schema: eventSchema(o.Events, named)}}}
	}
	if o.Out == nil {
		return openResponse{Description: o.Summary, Content: map[string]mediaType{o.Media: {Schema: &schema{Type: "string", Format: "binary"}}}}
	}
	return openResponse{Description: o.Summary, Content: map[string]mediaType{"application/json": {Schema: schemaOf(o.Out, named), Example: o.Example}}}
}

func (a *API) tagOf(o *Operation) string {
	part, _, _ := strings.Cut(strings.TrimPrefix(o.Path, "/"), "/")
	if !slices.Contains(a.Tags, part) {
		return a.OtherTag
	}
	return part
}
