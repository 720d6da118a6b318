package format

import (
	"bytes"
	"iter"
	"slices"
)

// JSON may have // and /* */ comments, because Spring Cloud Alibaba and .NET accept them.

// jsonCommentEnd returns the end of the comment that starts at an offset, or that offset if there is no complete comment.
// The line break after // isn't part of the comment.
func jsonCommentEnd(text []byte, at int) int {
	switch rest := text[at:]; {
	case bytes.HasPrefix(rest, []byte("//")):
		if i := bytes.IndexAny(rest, "\r\n"); i >= 0 {
			return at + i
		}
		return len(text)
	case bytes.HasPrefix(rest, []byte("/*")):
		if i := bytes.Index(rest[2:], []byte("*/")); i >= 0 {
			return at + i + len("/**/")
		}
	}
	return at
}

// JSONComments returns the start and end offsets of the comments in a text, which may be invalid JSON. It stops before
// a comment that isn't closed.
func JSONComments(text []byte) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		inString := false
		lastSlash := bytes.LastIndexByte(text, '/')
		for at := 0; at < lastSlash; at++ {
			switch c := text[at]; {
			case c == '"':
				inString = !inString
			case c == '\n':
				inString = false
			case c == '\\':
				at++
			case inString, c != '/':
			case text[at+1] == '/', text[at+1] == '*':
				end := jsonCommentEnd(text, at)
				if end == at || !yield(at, end) {
					return
				}
				at = end - 1
			}
		}
	}
}

func hasJSONComments(text []byte) bool {
	for range JSONComments(text) {
		return true
	}
	return false
}

// BlankJSONComments returns a text with spaces in place of its comments, so that all offsets and lines stay the same.
// A text without comments isn't copied.
func BlankJSONComments(text []byte) []byte {
	if !hasJSONComments(text) {
		return text
	}
	blanked := bytes.Clone(text)
	for from, to := range JSONComments(text) {
		for i := from; i < to; i++ {
			if text[i] != '\n' && text[i] != '\r' {
				blanked[i] = ' '
			}
		}
	}
	return blanked
}

// nextJSONToken returns the offset after the white space and comments at an offset.
func nextJSONToken(text []byte, at int) int {
	for at < len(text) {
		if text[at] <= ' ' {
			at++
			continue
		}
		end := jsonCommentEnd(text, at)
		if end == at {
			return at
		}
		at = end
	}
	return len(text)
}

// FirstJSONComment returns a warning about the first comment of a content, if it has one.
func FirstJSONComment(content []byte) (_ Problem, ok bool) {
	for from, to := range JSONComments(content) {
		r := newReport(content)
		r.warn("jsonFirstComment", from, to)
		return r.problems()[0], true
	}
	return Problem{}, false
}

// CheckChange is CheckConfig for a content that replaces `published`, which is empty for a new file. It also warns if
// JSON gets its first comment or trailing comma, because the file's applications may not accept these.
func CheckChange(stored, dataID string, published, content []byte) []Problem {
	return (*Contents)(nil).CheckChange(stored, dataID, published, content)
}

// CheckChange is the function CheckChange as a step of a job.
func (s *Contents) CheckChange(stored, dataID string, published, content []byte) []Problem {
	problems := checkConfig(s, stored, dataID, content)
	if TypeOf(stored, dataID, content) != JSON {
		return problems
	}
	if warning, ok := FirstJSONComment(content); ok && !isCommentedJSON(published) && isCommentedJSON(content) {
		problems = append(problems, warning)
	}
	if warning, ok := FirstTrailingComma(content); ok && trailingComma(published) < 0 {
		problems = append(problems, warning)
	}
	slices.SortStableFunc(problems, func(a, b Problem) int { return a.Line - b.Line })
	return problems[:min(len(problems), MostProblems)]
}

// isCommentedJSON reports whether a text is valid JSON at least up to a comment. After an error, or in another format,
// two slashes may be part of a URL.
func isCommentedJSON(text []byte) bool {
	for from := range JSONComments(text) {
		r := newReport(text[:from])
		r.errorsOnly = true
		parseJSON(r, nil)
		return len(r.list) == 0 || r.list[0].from == from
	}
	return false
}
