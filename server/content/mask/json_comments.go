package mask

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/content/format"
)

// This file reads JSON that is commented out as if it were active, so that it hides the same values.

// jsonPosition is the place of the next value in a JSON text.
type jsonPosition struct {
	// in is the open object or list. Its isItem is true for a list.
	in *section
	// name is the last key in that object.
	name string
}

// path returns the path of the value at an offset. Of a long path, it returns the end.
func (p jsonPosition) path(offset int) string {
	path := strings.Trim(p.in.path+"."+p.name, ".")
	if p.in.isItem && p.name == "" {
		path += itemAt(offset)
	}
	return path[max(0, len(path)-maxPath):]
}

// jsonReader reads the comments of valid JSON.
type jsonReader struct {
	text []byte
	jsonPosition
	// settings are as in commentedSettings.
	settings []setting
	// prose has the parts of comments that aren't JSON. Their keys are the paths of the objects around them.
	prose []span
}

func readJSONComments(text []byte) *jsonReader {
	active := jsonPosition{in: new(section)}
	r := &jsonReader{text: text, jsonPosition: active}
	at, run := len(text)-len(bytes.TrimPrefix(text, []byte("\ufeff"))), 1
	for from, to := range format.JSONComments(text) {
		if len(bytes.TrimSpace(text[at:from])) > 0 {
			r.jsonPosition = active
			r.read(at, from, 0)
			active = r.jsonPosition
			run++
		}
		at = to
		if text[from+1] == '*' {
			to -= len("*/")
		}
		r.readComment(from+len("//"), to, run)
	}
	if len(r.settings) > 0 {
		r.jsonPosition = active
		r.read(at, len(text), 0)
	}
	return r
}

// readComment reads the text between the markers of a comment.
func (r *jsonReader) readComment(from, to, run int) {
	for from < to {
		end := lineEnd(r.text, from, to)
		length, _ := margin(r.text[from:end], "/*")
		before := r.jsonPosition
		if start := from + length; start < end && strings.IndexByte(`"{}[],`, r.text[start]) >= 0 {
			if stop, ok := r.read(start, end, run); ok {
				from = stop
			} else {
				r.jsonPosition = before
			}
		}
		if n := len(r.prose); n > 0 && r.prose[n-1].to+1 == from { // a value may have several lines
			r.prose[n-1].to = end
		} else if from < end {
			r.prose = append(r.prose, span{from: from, to: end, key: before.in.path})
		}
		from = end + 1
	}
}

// read reads the tokens in a range, up to a nested comment, and returns their end. ok is false if the range has anything
// other than JSON.
func (r *jsonReader) read(from, to, run int) (end int, ok bool) {
	s := fastjson.Scanner{Text: r.text[:to], At: from}
	lacksValue := false
	for c := s.Peek(); s.At < to && c != '/'; c = s.Peek() {
		lacksValue = c == ':'
		switch c {
		case '{', '[':
			r.jsonPosition = jsonPosition{in: &section{outer: r.in, path: r.path(s.At), isItem: c == '['}}
		case '}', ']':
			if r.in.outer != nil {
				r.jsonPosition = jsonPosition{in: r.in.outer}
			}
		case ',', ':':
		default:
			if !r.readScalar(&s, run) {
				return s.At, false
			}
			continue
		}
		s.At++
	}
	return s.At, !lacksValue && (s.At == to || bytes.HasPrefix(s.Text[s.At:], []byte("//")))
}

// readScalar reads a key or a value, and reports whether it is valid.
func (r *jsonReader) readScalar(s *fastjson.Scanner, run int) bool {
	from := s.At
	v, ok := s.Scalar()
	to := s.At
	switch {
	case !ok:
	case s.Peek() == ':' && r.text[from] == '"':
		r.name = v.String()
		r.name = r.name[max(0, len(r.name)-maxPath):]
	case s.At < len(s.Text) && strings.IndexByte(",]}/", s.Text[s.At]) < 0:
		return false
	case run > 0 || namesKey(lastName(r.name)):
		r.settings = append(r.settings, setting{span{from: from, to: to, key: r.path(from)}, v.String(), from, run})
	}
	return ok
}

// jsonComments finds the secrets in the comments of JSON.
func (f *finder) jsonComments() {
	r := readJSONComments(f.text)
	sub := &finder{matcher: f.matcher, text: f.text, quotes: true, typ: f.typ, named: make(map[string]level)}
	for _, s := range r.settings {
		sub.visit(format.Pair{Key: s.key, Value: s.value}, s.from, s.to)
	}
	sub.addNamedValues()
	for _, secret := range sub.spans {
		if overlap(f.known, secret.from, secret.to) < 0 {
			secret.key = commentPrefix + "~" + f.nameInComment(secret.key)
			f.spans = append(f.spans, secret)
		}
	}
	for _, p := range r.prose {
		s := &scan{finder: f, prefix: commentPrefix, parents: []parent{{indent: -1, name: p.key}}}
		s.run(p.from, p.to)
	}
}
