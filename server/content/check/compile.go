// Package check validates configuration contents against JSON Schemas, and uses the schemas to suggest and describe
// keys.
//
// All functions limit their time and memory, because the schemas and contents come from users.
package check

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

const (
	// MaxSchema is the maximum length of a schema in bytes.
	MaxSchema = 1 << 20
	// maxSubschemas is the maximum number of subschemas. The library's compile time is quadratic in their number,
	// and reaches a few seconds at this limit.
	maxSubschemas = 20_000
	// maxPattern is the maximum length of a regular expression in bytes.
	maxPattern = 4 << 10
	// maxPrograms is the maximum size of all compiled regular expressions of a schema, in instructions of 40 bytes. Most
	// count twice, because they are compiled twice.
	maxPrograms = 1 << 20
	// maxSteps limits the validation of one content. A step takes about 1 µs.
	maxSteps = 2_000_000
)

// Schema is a compiled JSON Schema. It is safe for concurrent use.
type Schema struct {
	root *jsonschema.Schema

	// busy is a semaphore that guards the fields below, so only one validation runs at a time.
	busy      chan struct{}
	steps     *steps
	expanded  map[*jsonschema.Schema][]*jsonschema.Schema
	spellings map[*jsonschema.Schema]map[string][]string
}

func (s *Schema) release() { <-s.busy }

// location is the URL under which schemas are compiled. References to other documents fail.
const location = "nacre:///schema"

// Compile compiles a JSON Schema of draft 4 to 2020-12; the default is 2020-12. References may point only to the
// schema itself and to the meta-schemas. If the schema is invalid, Compile returns its problems, at least one of
// which is an error.
func Compile(text string) (*Schema, []format.Problem) {
	content := []byte(text)
	if len(text) > MaxSchema {
		return nil, general("the schema has %d bytes, at most %d are allowed", len(text), MaxSchema)
	}
	if problems := format.Check(format.JSON, content); len(problems) > 0 && hasError(problems) {
		return nil, problems
	}
	// A schema is strict JSON, so that editors and other validators can read it, too.
	if p, ok := format.FirstJSONComment(content); ok {
		p.Severity, p.Code, p.Text = format.Error, "", "comments are not allowed in a schema: use the keyword $comment"
		return nil, []format.Problem{p}
	}
	if p, ok := format.FirstTrailingComma(content); ok {
		p.Severity, p.Code, p.Text = format.Error, "", "a trailing comma is not allowed in a schema: delete it"
		return nil, []format.Problem{p}
	}
	doc, err := format.Parse(format.JSON, content)
	if err != nil {
		return nil, general("%s", fault.TextOf(err))
	}
	if n := subschemas(doc.Values[0]); n > maxSubschemas {
		return nil, general("the schema has %d objects and booleans, at most %d are allowed", n, maxSubschemas)
	}
	// First compile without additional vocabularies. If they are enabled, the library only partially validates the
	// schema itself.
	if _, err := compile(text, nil); err != nil {
		return nil, schemaProblems(doc, err)
	}
	s := &Schema{busy: make(chan struct{}, 1), steps: new(steps), expanded: make(map[*jsonschema.Schema][]*jsonschema.Schema)}
	s.spellings = make(map[*jsonschema.Schema]map[string][]string)
	if s.root, err = compile(text, s.steps); err != nil {
		return nil, schemaProblems(doc, err)
	}
	return s, nil
}

// subschemas returns the number of values that can be subschemas.
func subschemas(v *format.Value) (n int) {
	if v.Kind == format.Object || v.Kind == format.Bool {
		n = 1
	}
	for _, item := range v.Items {
		n += subschemas(item)
	}
	for i := range v.Members {
		n += subschemas(v.Members[i].Value)
	}
	return n
}

func hasError(list []format.Problem) bool {
	for _, p := range list {
		if p.Severity == format.Error {
			return true
		}
	}
	return false
}

// general returns a problem at the start of a schema.
func general(text string, args ...any) []format.Problem {
	return []format.Problem{{Line: 1, Column: 1, EndColumn: 1, Severity: format.Error, Args: []any{}, Text: fmt.Sprintf(text, args...)}}
}

// compile compiles a schema. If `count` is not nil, validations against the schema record their steps in it.
func compile(text string, count *steps) (out *jsonschema.Schema, err error) {
	defer func() {
		if r := recover(); r != nil { // such as a number with a gigantic exponent
			err = fmt.Errorf("unsupported value: %v", r)
		}
	}()
	doc, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	doc = convertNumbers(doc)
	c := jsonschema.NewCompiler()
	c.UseLoader(noLoader{})
	c.AssertFormat()
	programs, compiled := 0, false
	c.UseRegexpEngine(func(s string) (jsonschema.Regexp, error) {
		if len(s) > maxPattern {
			return nil, fmt.Errorf("the pattern has %d bytes, at most %d are allowed", len(s), maxPattern)
		}
		if compiled { // a pattern in the content, checked by the "regex" format
			count.take(len(s))
		}
		parsed, err := syntax.Parse(s, syntax.Perl)
		if err != nil {
			return nil, err
		}
		size := programSize(parsed)
		if compiled {
			count.take(size)
		} else if programs += size; programs > maxPrograms {
			return nil, errors.New("the patterns of the schema are too complex")
		}
		r, err := regexp.Compile(s)
		return pattern{r, size, count}, err
	})
	if count != nil {
		c.AssertVocabs()
		c.RegisterVocabulary(&jsonschema.Vocabulary{
			URL: "nacre:///steps",
			Compile: func(_ *jsonschema.CompilerContext, obj map[string]any) (jsonschema.SchemaExt, error) {
				values, _ := obj["enum"].([]any)
				return step{count, 1 + len(values)/8}, nil
			},
		})
	}
	if err := c.AddResource(location, doc); err != nil {
		return nil, err
	}
	out, err = c.Compile(location)
	compiled = true
	return out, err
}

type noLoader struct{}

// Load implements jsonschema.URLLoader.
func (noLoader) Load(url string) (any, error) {
	return nil, fmt.Errorf("$ref to %s: only references within the schema are allowed, such as #/$defs/port", url)
}

// steps counts the steps of a validation.
type steps struct{ left int }

// errSteps is the panic value that ends a validation.
var errSteps = errors.New("the validation takes too many steps")

func (s *steps) take(n int) {
	if s == nil {
		return
	}
	if s.left -= n; s.left < 0 {
		panic(errSteps)
	}
}

// step counts the evaluations of one subschema.
type step struct {
	count *steps
	cost  int
}

// Validate implements jsonschema.SchemaExt.
func (s step) Validate(c *jsonschema.ValidatorContext, _ any) {
	s.count.take(s.cost + len(c.ValueLocation())/8) // errors copy the location
}

// pattern is a regular expression whose matches count as steps.
type pattern struct {
	*regexp.Regexp
	size  int // see programSize
	count *steps
}

func (p pattern) MatchString(s string) bool {
	p.count.take(1 + len(s)*p.size/200) // worst case: each byte can reach every instruction
	return p.Regexp.MatchString(s)
}

// programSize returns the approximate number of instructions of a compiled regular expression. Repetitions such as
// a{1000} make it much longer than its text.
func programSize(r *syntax.Regexp) int {
	n := 1 + len(r.Rune)
	if r.Op == syntax.OpCharClass { // one instruction with a list
		n = 1 + len(r.Rune)/10
	}
	for _, sub := range r.Sub {
		n += programSize(sub)
	}
	if r.Op == syntax.OpRepeat {
		n *= max(r.Min, r.Max, 1)
	}
	return n
}

// schemaProblems returns the problems of a schema that can't be compiled.
func schemaProblems(doc *format.Document, err error) []format.Problem {
	var invalid *jsonschema.SchemaValidationError
	var detail *jsonschema.ValidationError
	if errors.As(err, &invalid) && errors.As(invalid.Err, &detail) {
		b := &builder{split: never}
		c := &collector{doc: doc, root: b.value(doc.Values[0], nil, 0)}
		var out []format.Problem
		for _, f := range c.walk(detail) {
			p := c.problem(f)
			if p.Path != "" {
				p.Text = p.Path + ": " + p.Text
			}
			out = append(out, p.Problem)
		}
		if len(out) > 0 {
			return out[:min(len(out), format.MostProblems)]
		}
	}
	text := strings.ReplaceAll(err.Error(), location, "")
	if i := strings.LastIndex(text, "$ref to "); i > 0 {
		text = text[i:]
	}
	return general("%s", text)
}

// maxDigits is the length in bytes above which numbers are rounded. The library's run time is quadratic in the
// number of digits.
const maxDigits = 1000

// number converts a number to the form that the library expects. The library can't handle gigantic exponents.
func number(text string) any {
	n := json.Number(text)
	switch f, _ := n.Float64(); {
	case math.IsInf(f, 0):
		return math.Copysign(math.MaxFloat64, f)
	case f == 0 && strings.ContainsAny(text, "eE"):
		return json.Number("0")
	case len(text) > maxDigits:
		return f
	}
	return n
}

// convertNumbers converts all numbers in a JSON value in place.
func convertNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		return number(v.String())
	case []any:
		for i := range v {
			v[i] = convertNumbers(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = convertNumbers(v[name])
		}
	}
	return v
}
