package activityview

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

// maxCompared is the number of changes whose keys and outcomes one page reads for a search.
const maxCompared = 300

// rowSearch implements the text search of the activity feed. It matches only text that the rows display, so a search can't
// reveal hidden values. It queries the database only for the keys and outcomes of changes.
type rowSearch struct {
	builder
	matcher search.RecordMatcher
	// words are those to find and those to exclude.
	words []string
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
	// needsContents means that the names have been searched without a result, so that older changes are only worth reading as long
	// as their contents are compared.
	needsContents bool
	searchProgress
}

// searchProgress is the state of a search within one page.
type searchProgress struct {
	compared, comparedBytes int
	// lastRevision is that of the last version that comparedBytes includes.
	lastRevision uint64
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
	if terms.Listener != "" || terms.AsksForReads() {
		return nil, fault.New(fault.Invalid, "%s", b.w.NoListener)
	}
	terms.NameNamespaces(func(name string) []string { return b.Ops.Namespaces.Named(b.Caller(), name) })
	if terms.MatchesAll() {
		return nil, nil
	}
	s := &rowSearch{
		builder: b, matcher: search.NewRecordMatcher(terms), words: slices.Concat(terms.Terms.Words, terms.Not.Words),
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
	return s.isPartial && (s.needsKeys || s.needsContents) || s.err != nil
}

// Keep implements ops.RowSearch.
func (s *rowSearch) Keep(rows []ops.ActivityRow) (kept []ops.ActivityRow) {
	candidates := s.prepare(rows)
	// Two changes in a row of one file share a content, so they are compared one after the other.
	byFile := make(map[config.Key][]*candidate)
	for i := range candidates {
		if c := &candidates[i]; c.isOpen {
			byFile[c.Changes[0].Key] = append(byFile[c.Changes[0].Key], c)
		}
	}
	for _, ofFile := range byFile {
		for _, c := range ofFile {
			s.decide(c)
		}
	}
	for i := range candidates {
		if candidates[i].matches {
			kept = append(kept, rows[i])
		}
	}
	return kept
}

// candidate is a row that is being searched.
type candidate struct {
	*ops.ActivityRow
	shown   views.Row
	matches bool
	// isOpen means that the keys of the change decide whether it matches. isSkipped means that they would, but the search has
	// reached its limit.
	isOpen, isSkipped bool
	clues             search.Clues
}

// prepare searches the outlines of rows. For the changes that this leaves open, it reads the outcomes and the contents that may
// have the search terms.
func (s *rowSearch) prepare(rows []ops.ActivityRow) []candidate {
	candidates := make([]candidate, len(rows))
	var open []*candidate
	for i := range rows {
		c := &candidates[i]
		c.ActivityRow, c.shown = &rows[i], s.outline(&rows[i])
		verdict := s.matcher.Match(s.record(c))
		isDecided := c.Changes == nil || s.names != nil || !verdict.IsOpen()
		switch {
		case isDecided:
			c.matches = verdict.Matches()
		case s.isUsedUp(c.ActivityRow):
			c.isSkipped, s.isPartial = true, true
		default:
			c.isOpen, open = true, append(open, c)
			s.count(c.ActivityRow)
		}
		if c.Changes != nil && !s.isPartial {
			s.completeTo = c.ChangePosition
		}
	}
	if s.err == nil {
		s.err = s.readOutcomes(open)
	}
	if s.err == nil {
		s.err = s.readContents(open)
	}
	return candidates
}

// isUsedUp reports whether the search has compared too much to compare x, too. It doesn't stop between versions with the same
// revision, because a page of a file's history can't.
func (s *rowSearch) isUsedUp(x *ops.ActivityRow) bool {
	return s.compared >= s.limit || s.comparedBytes >= maxSearchedBytes && x.Changes[0].Revision != s.lastRevision
}

// count adds a change to the work of the search, whether its contents will be parsed or not. Otherwise, the point at which the search
// stops would depend on secrets.
func (s *rowSearch) count(x *ops.ActivityRow) {
	s.compared += len(comparedOf(x))
	if v := &x.Changes[0]; s.comparesLarge {
		s.comparedBytes += 2 * int(v.Size) // the content before the change is about as large
		s.lastRevision = v.Revision
	}
}

// readOutcomes adds their outcome to the changes for which it may have one of the words. That takes several queries for each file.
func (s *rowSearch) readOutcomes(open []*candidate) error {
	if len(s.words) == 0 || len(open) == 0 {
		return nil
	}
	oldest := slices.MinFunc(open, func(a, b *candidate) int { return cmp.Compare(a.Ms, b.Ms) })
	mayHaveTrouble, err := s.Ops.Outcomes.MayHaveTrouble(s.Ctx.UserContext(), s.Caller(), oldest.Ms)
	if err != nil {
		return err
	}
	usual := outcomeview.UsualWords(s.Request)
	isWordUsual := slices.ContainsFunc(s.words, usual.MayHave)
	mayHaveWord := func(v ops.Version) bool {
		return isWordUsual || mayHaveTrouble(&v) || usual.MayHaveFor(v.Key, s.words)
	}
	var wanted []*candidate
	var shown []views.Row
	var rows []ops.ActivityRow
	for _, c := range open {
		if slices.ContainsFunc(c.Changes, mayHaveWord) || c.Story != nil {
			wanted, shown, rows = append(wanted, c), append(shown, c.shown), append(rows, *c.ActivityRow)
		}
	}
	if wanted == nil {
		return nil
	}
	_, err = s.addOutcomes(shown, rows)
	for i, c := range wanted {
		c.shown = shown[i]
	}
	return err
}

// readContents reads the contents of the changes in which the search terms may be.
func (s *rowSearch) readContents(open []*candidate) error {
	w := &s.Words.Parts
	labels := strings.Join([]string{
		w.KeyAdded, w.KeyRemoved, i18n.Fill(w.MoreChanges, "2"), i18n.Fill(s.w.Entries, "1"), i18n.Fill(s.w.Entries, "2"),
	}, " ")
	wanted := make(map[int64]search.Clues)
	for _, c := range open {
		changes := comparedOf(c.ActivityRow)
		c.clues = s.matcher.Clues(s.record(c), labels, len(changes) == 1)
		for i := range changes {
			if hasContents(&changes[i]) {
				wanted[changes[i].NID] = c.clues
			}
		}
	}
	return s.loadMatching(wanted)
}

// decide searches the keys of an open change.
func (s *rowSearch) decide(c *candidate) {
	r := s.record(c)
	changes := comparedOf(c.ActivityRow)
	for i := range changes {
		if s.isWorthComparing(&changes[i], c.clues) {
			s.addSettings(r, s.compare(&changes[i], forwards))
		}
	}
	c.matches, c.isOpen = s.matcher.Match(r).Matches(), false
}

// isWorthComparing reports whether the contents of a change may have the search terms outside their secrets. Without this test, a
// search for a part of a secret would always take longer than others.
func (s *rowSearch) isWorthComparing(v *ops.Version, clues search.Clues) bool {
	c := s.comparisons[v.NID]
	if c == nil || c.After == nil {
		return false
	}
	parsed := s.parsed.of(v.Key)
	before, after := cmp.Or(c.Before, &ops.Body{}).Content.Using(parsed), c.After.Content.Using(parsed)
	return clues.MayBeIn(before.MaskedToRead(), after.MaskedToRead())
}

// comparedOf returns the changes of a row whose keys are searched.
func comparedOf(x *ops.ActivityRow) []ops.Version {
	changes := authored(x)
	return changes[:min(len(changes), maxMembers)]
}

func (s *rowSearch) record(c *candidate) *search.Record {
	x, row := c.ActivityRow, &c.shown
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
func (s *rowSearch) addSettings(r *search.Record, d *difference) {
	for _, k := range slices.Concat(d.Changed, d.Added, d.Removed) {
		for _, value := range [...]string{k.Before, k.After} {
			r.Settings = append(r.Settings, search.Setting{Key: k.Key, Value: string(mask.Blank([]byte(value)))})
		}
	}
	for _, k := range s.keys(d) {
		r.Texts = append(r.Texts, k.Name+" "+k.Change)
	}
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
