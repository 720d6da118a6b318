package activityview

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
)

// maxCompared is the number of changes whose keys and outcomes one page reads for a search.
const maxCompared = 300

// rowSearch implements the text search of the activity feed. It matches only text that the rows display, so a search can't
// reveal hidden values. It queries the database only for the keys and outcomes of changes.
type rowSearch struct {
	builder
	matcher  search.RecordMatcher
	hasWords bool
	// key is the operand of "key:", or "".
	key string
	// limit is the number of changes whose keys and outcomes one page reads.
	limit int
	// needsKeys means that no change can match unless its keys are read.
	needsKeys bool
	// longestWord is the longest text that a matching row must contain, in lower case. It is "" if keys are needed.
	longestWord string
	// names is set while the search looks only at the names, authors and comments of changes. It ends when that has taken
	// too long.
	names context.Context
	searchProgress
}

// searchProgress is the state of a search within one page.
type searchProgress struct {
	compared, comparedBytes int
	// completeTo is the last change that was searched in full. If isPartial is set, older ones have been searched only by
	// their outlines.
	completeTo config.ChangePosition
	isPartial  bool
	// err is the first error in reading a row. The result is incomplete then.
	err error
}

// parseSearch moves the operators that select a scope into q, and returns the search for the rest, or nil.
func (b builder) parseSearch(text string, q *ops.ActivityQuery) (*rowSearch, error) {
	terms, err := search.ParseWith(text, b.Now.UnixMilli(), map[string]*string{"app": &q.App, "service": &q.Service, "user": &q.User})
	if err != nil {
		return nil, err
	}
	if terms.Listener != "" {
		return nil, fault.New(fault.Invalid, "%s", b.w.NoListener)
	}
	terms.NameNamespaces(func(name string) []string { return b.Ops.Namespaces.Named(b.Caller(), name) })
	if terms.MatchesAll() {
		return nil, nil
	}
	s := &rowSearch{
		builder: b, matcher: search.NewRecordMatcher(terms), hasWords: len(terms.Terms.Words)+len(terms.Not.Words) > 0,
		needsKeys: terms.Key+terms.Value != "" || len(terms.Not.Words) > 0, key: terms.Key, limit: maxCompared,
	}
	if !s.needsKeys {
		s.longestWord = longestPart(terms.Terms.Words)
	}
	return s, nil
}

// keyTest returns a test for the keys that the operator "key:" selects, nil without that operator. s may be nil.
func (s *rowSearch) keyTest() func(key string) bool {
	if s == nil || s.key == "" {
		return nil
	}
	matcher := search.NewRecordMatcher(search.Query{Key: s.key})
	return func(key string) bool {
		return matcher.Match(&search.Record{Settings: []search.Setting{{Key: key}}}).Matches()
	}
}

// longestPart returns the longest text without a wildcard in some words, in lower case.
func longestPart(words []string) (longest string) {
	for part := range strings.SplitSeq(strings.Join(words, "*"), "*") {
		if len(part) > len(longest) {
			longest = part
		}
	}
	return strings.ToLower(longest)
}

// RequiredText implements ops.RowSearch.
func (s *rowSearch) RequiredText() string {
	if s.names == nil {
		return ""
	}
	return s.longestWord
}

// LimitReached reports whether the search should stop instead of reading older rows. It stops after an error. It also
// stops if the search text can only be matched against the keys that a change has modified, and the search has used up
// its budget for loading these keys. It implements ops.RowSearch.
func (s *rowSearch) LimitReached() bool {
	if s.names != nil {
		return s.names.Err() != nil
	}
	return s.isPartial && s.needsKeys || s.err != nil
}

// Keep implements ops.RowSearch.
func (s *rowSearch) Keep(rows []ops.ActivityRow) (kept []ops.ActivityRow) {
	for i, matches := range s.match(rows) {
		if matches {
			kept = append(kept, rows[i])
		}
	}
	return kept
}

// match reports for each row whether it matches. It reads keys and outcomes only for the changes that may match because of them.
func (s *rowSearch) match(rows []ops.ActivityRow) []bool {
	matches := make([]bool, len(rows))
	var open []ops.ActivityRow
	var shown []views.Row
	var indexes []int
	for i := range rows {
		x := &rows[i]
		row := s.outline(x)
		verdict := s.matcher.Match(s.record(x, &row))
		isDecided := x.Changes == nil || s.names != nil || !verdict.IsOpen()
		switch {
		case isDecided:
			matches[i] = verdict.Matches()
		case s.compared >= s.limit:
			s.isPartial = true
		default:
			s.compared += len(comparedOf(x))
			open, shown, indexes = append(open, *x), append(shown, row), append(indexes, i)
		}
		if x.Changes != nil && !s.isPartial {
			s.completeTo = x.ChangePosition
		}
	}
	if s.hasWords && s.err == nil {
		_, s.err = s.addOutcomes(shown, open)
	}
	for _, n := range orderByFile(open) {
		r := s.record(&open[n], &shown[n])
		if s.err == nil {
			s.err = s.addSettings(r, &open[n])
		}
		matches[indexes[n]] = s.matcher.Match(r).Matches()
	}
	return matches
}

// orderByFile returns the indexes of changes, with those of one file next to each other. Two changes in a row share a
// content, which package memo then parses only once.
func orderByFile(changes []ops.ActivityRow) (order []int) {
	byFile := make(map[config.Key][]int)
	for i := range changes {
		k := changes[i].Changes[0].Key
		byFile[k] = append(byFile[k], i)
	}
	for _, indexes := range byFile {
		order = append(order, indexes...)
	}
	return order
}

// comparedOf returns the changes of a row whose keys are searched.
func comparedOf(x *ops.ActivityRow) []ops.Version {
	changes := authored(x)
	return changes[:min(len(changes), maxMembers)]
}

func (s *rowSearch) record(x *ops.ActivityRow, row *views.Row) *search.Record {
	r := &search.Record{By: row.Author, AtMs: x.Ms, Texts: textsOf(row)}
	r.Namespace, r.Group = x.Place()
	r.Texts = append(r.Texts, r.Group)
	if x.Changes != nil {
		r.Texts = append(r.Texts, x.Changes[0].IP)
		for i := range x.Changes { // a row lists only the first
			r.DataIDs = append(r.DataIDs, x.Changes[i].Key.DataID)
		}
		r.Texts = append(r.Texts, r.DataIDs...)
		if now := s.Published(x.Changes[0].Key); now != nil {
			r.Attributes = now.Attributes
		}
	}
	return r
}

// addSettings adds all keys that a change has touched, also those that its row only counts.
func (s *rowSearch) addSettings(r *search.Record, x *ops.ActivityRow) error {
	changes := comparedOf(x)
	for i := range changes {
		d, err := s.compare(&changes[i], forwards)
		if err != nil {
			return err
		}
		s.comparedBytes += len(d.before) + len(d.after)
		for _, k := range slices.Concat(d.Changed, d.Added, d.Removed) {
			for _, value := range [...]string{k.Before, k.After} {
				r.Settings = append(r.Settings, search.Setting{Key: k.Key, Value: string(mask.Blank([]byte(value)))})
			}
		}
		for _, k := range s.keys(&d) {
			r.Texts = append(r.Texts, k.Name+" "+k.Change)
		}
	}
	return nil
}

func textsOf(r *views.Row) []string {
	texts := []string{r.Time.Clock, r.Author, r.Place.Name, r.Name + " " + r.Text, r.Summary, r.Comment, r.OutcomeText, r.Details}
	for i := range r.Steps {
		texts = append(texts, textsOf(&r.Steps[i])...)
	}
	for _, m := range r.Members {
		texts = append(texts, m.Text, m.Note)
	}
	return append(texts, r.Addresses...)
}
