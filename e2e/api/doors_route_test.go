package api

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/web/api/nacre"
)

// The places of a request's inputs.
const (
	inQuery  = "query"
	inHeader = "header"
	// inField is a field of the JSON body. Strings and lists of strings have their own places, because their samples aren't JSON.
	inField, inTextField, inListField = "field", "text field", "list field"
	// asBody is the body of a route that has none, and `asFlag` a parameter without "=".
	asBody, asFlag = "body", "bare query"
)

var apiDocument = sync.OnceValue(func() answer { return parseAnswer(string(nacre.Document("test"))) })

// apiOperations returns the operations of the OpenAPI document, by names such as "PUT /locks/{key}".
var apiOperations = sync.OnceValue(func() map[string]answer {
	all := map[string]answer{}
	for p, methods := range apiDocument().at("paths").(map[string]any) {
		for method, operation := range methods.(map[string]any) {
			all[strings.ToUpper(method)+" "+strings.TrimPrefix(p, nacre.Prefix)] = answer{operation}
		}
	}
	return all
})

// routeDoor is a request to Nacre's API or one of Nacos'.
type routeDoor struct{ *door }

func (d routeDoor) String() string {
	name, _, _ := strings.Cut(d.route, "?")
	return strings.ReplaceAll(name, "/", " ")
}

func (d routeDoor) names() []string {
	route, _, _ := strings.Cut(d.route, "?")
	for name := range apiOperations() {
		if isMatch, _ := path.Match(variable.ReplaceAllString(name, "*"), route); isMatch {
			return []string{name}
		}
	}
	return nil
}

// declared returns the parameters, headers and fields that the OpenAPI document has for the route, and that the row
// doesn't give. `hasBody` is false if the route takes no body.
func (d routeDoor) declared(w *world) (list []input, hasBody bool) {
	operation := apiOperations()[d.names()[0]]
	_, query, _ := strings.Cut(d.route, "?")
	given, _ := url.ParseQuery(query) // variables are valid there
	for _, p := range operation.list("parameters") {
		in := input{name: p.at("name").(string), place: p.at("in").(string)}
		if in.place == "path" || given.Has(in.name) || d.header[in.name] != "" {
			continue
		}
		in.value, in.hasDefault = validValue(answer{p.at("schema")})
		list = append(list, in)
	}
	body := operation.at("requestBody.content.application/json.schema")
	return append(list, missingFields(answer{body}, parseAnswer(w.expand(d.body)).value, "")...), body != nil
}

// validValue returns a value other than the default, if the schema has only a few.
func validValue(schema answer) (value string, ok bool) {
	for _, choice := range schema.list("enum") {
		if choice.value != "" && choice.value != schema.at("default") {
			return fmt.Sprint(choice.value), true
		}
	}
	return "true", typeOf(schema) == "boolean"
}

func resolve(schema answer) answer {
	for _, choices := range []string{"anyOf", "oneOf", "allOf"} {
		if list := schema.list(choices); list != nil {
			return resolve(list[0])
		}
	}
	if ref, isRef := schema.at("$ref").(string); isRef {
		return answer{apiDocument().at("components.schemas").(map[string]any)[path.Base(ref)]}
	}
	return schema
}

func typeOf(schema answer) any { return cmp.Or(schema.at("type.0"), schema.at("type")) }

// missingFields lists the fields of a schema that a value lacks. In a list, it looks at the first item.
func missingFields(schema answer, value any, prefix string) (list []input) {
	schema = resolve(schema)
	if items, isList := value.([]any); isList && len(items) > 0 {
		return missingFields(answer{schema.at("items")}, items[0], prefix+"0.")
	}
	object, isObject := value.(map[string]any)
	if !isObject {
		return nil
	}
	properties, _ := schema.at("properties").(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		field := resolve(answer{properties[name]})
		if given, isGiven := object[name]; isGiven {
			list = append(list, missingFields(field, given, prefix+name+".")...)
			continue
		}
		in := input{name: prefix + name, place: inField}
		switch {
		case typeOf(field) == "string":
			in.place = inTextField
		case field.at("items.type") == "string":
			in.place = inListField
		}
		in.value, in.hasDefault = validValue(field)
		list = append(list, in)
	}
	return list
}

// further adds the safeguards that users send to any write. Nacos' routes ignore surplus input, as Nacos does.
func (d routeDoor) further(w *world) []input {
	if d.names() == nil {
		return nil
	}
	list, hasBody := d.declared(w)
	for _, in := range slices.Clone(list) {
		if in.place == inQuery && in.value == "true" && in.hasDefault {
			list = append(list, input{name: in.name, place: asFlag, hasDefault: true})
		}
	}
	safeguards := []input{
		{name: "If-Match", place: inHeader},
		{name: "If-None-Match", place: inHeader, value: "*"},
		{name: "If-Unmodified-Since", place: inHeader, value: "Thu, 01 Jan 2015 00:00:00 GMT"},
		{name: "dryRun", place: asFlag},
		{name: "dryRun", place: inField, value: "true"},
	}
	if !hasBody {
		safeguards[len(safeguards)-1] = input{name: "body", place: asBody, value: `{"dryRun":true}`}
	}
	for _, in := range safeguards {
		isListed := slices.ContainsFunc(list, func(other input) bool { return other.name == in.name && other.place == in.place })
		if !isListed && d.header[in.name] == "" {
			in.hasDefault = true
			list = append(list, in)
		}
	}
	return list
}

// harmlessWhenEmpty has the parameters that a write accepts with an empty value.
var harmlessWhenEmpty = []string{"comment", "operator", "text", "force", "timeout", "all", "token", "updates", "side", "line"}

// harmless returns the surplus that the manual lets programs send: some empty options, an empty body, and a condition that any state meets.
func (d routeDoor) harmless(w *world) (surplus []input) {
	if d.names() == nil {
		return []input{{name: "If-Match", place: inHeader, value: wrongMD5}, {name: "surplus", place: inQuery, value: "1"}}
	}
	list, hasBody := d.declared(w)
	for _, in := range list {
		if in.place == inQuery && slices.Contains(harmlessWhenEmpty, in.name) {
			surplus = append(surplus, input{name: in.name, place: inQuery})
		}
	}
	if !hasBody {
		surplus = append(surplus, input{name: "body", place: asBody, value: "{}"})
	}
	canCreate := slices.ContainsFunc(list, func(in input) bool { return in.name == "If-None-Match" })
	if !canCreate && d.header["If-Match"] == "" && d.header["If-None-Match"] == "" {
		surplus = append(surplus, input{name: "If-Match", place: inHeader, value: "*"})
	}
	return surplus
}

func (d routeDoor) open(w *world, extra ...input) func() reply {
	route, body := w.expand(d.route), w.expand(d.body)
	header := http.Header{"Authorization": {"Bearer " + w.token(w.expand(cmp.Or(d.as, operator)))}}
	for name, value := range d.header {
		header.Set(name, w.expand(value))
	}
	if !strings.Contains(route, "?") {
		route += "?"
	}
	for _, in := range extra {
		value := w.expand(in.value)
		switch in.place {
		case inQuery:
			route += "&" + in.name + "=" + url.QueryEscape(value)
		case asFlag:
			route += "&" + in.name
		case inHeader:
			header.Set(in.name, value)
		case asBody:
			body = value
		case inTextField:
			body = withField(w, body, in.name, value)
		case inListField:
			body = withField(w, body, in.name, strings.Split(value, ","))
		default:
			body = withField(w, body, in.name, json.RawMessage(cmp.Or(value, "{}")))
		}
	}
	return func() reply {
		req := w.newRequest(route, body)
		maps.Copy(req.Header, header)
		status, text := w.do(req)
		if status == http.StatusInternalServerError && d.names() != nil {
			w.t.Errorf("%s %s: want a write or a refusal, got %d %s", route, body, status, text)
		}
		return reply{failed: status != http.StatusOK, text: fmt.Sprintf("%d %.400s", status, text)}
	}
}

// withField returns a JSON body with one more field.
func withField(w *world, body, name string, value any) string {
	root := parseAnswer(body)
	parent := root.value
	if i := strings.LastIndex(name, "."); i >= 0 {
		parent = root.at(name[:i])
		name = name[i+1:]
	}
	parent.(map[string]any)[name] = value
	text, err := json.Marshal(root.value)
	if err != nil {
		w.t.Fatalf("the sample of the field %s must be JSON: %v", strconv.Quote(name), err)
	}
	return string(text)
}
