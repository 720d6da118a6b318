package components

// Diff is the difference between two texts.
type Diff struct {
	// Split reports whether the texts are shown side by side.
	Split bool
	// Message is shown instead of the diff if the texts are equal or too large to compare.
	Message string
	// Added and Removed describe the number of added and removed lines. Counts has both, as in "+6 −4".
	Added, Removed, Counts string
	// Left and Right are the names of the texts.
	Left, Right string
	Sections    []DiffSection
	// CommentLabel is the prefix of the accessible names of the links that add a comment, and CommentText what they show.
	CommentLabel, CommentText string
	// Truncated is a notice that the diff was truncated, "" if the diff is complete.
	Truncated string
	// Downloads links to files with the content that isn't shown. If Posts is set, the downloads submit the
	// enclosing form.
	Downloads []Tab
	Posts     bool
}

// DiffSection is a group of consecutive lines. If FoldLabel is set, the section is folded and FoldLabel is
// its label.
type DiffSection struct {
	FoldLabel string
	Rows      []DiffRow
}

// DiffRow is a row of the diff. Op is "same", "add", "del", or "pair" for a changed line shown side by side.
type DiffRow struct {
	Op              string
	LeftNo, RightNo string
	Left, Right     []Span
	// Comments are shown below the row. CommentHref links to the form for a new comment, "" for none. Form is the
	// form itself, nil for none.
	Comments    []Comment
	CommentHref string
	Form        *CommentForm
}

// Comment is a comment on a line.
type Comment struct {
	User, Text string
	Time       Moment
}

// CommentForm is the form for a new comment.
type CommentForm struct {
	Text   Field
	Button string
	// Cancel and CancelHref are the text and URL of the link that closes the form.
	Cancel, CancelHref string
}

// Span is part of a line. Highlighted marks changed text. Annotation marks text that isn't part of the line,
// such as a note that the line break is missing.
type Span struct {
	Text                    string
	Highlighted, Annotation bool
}

// sign returns the character shown before a line of the diff: plus, minus or a space.
func sign(op string) string {
	switch op {
	case "add":
		return "+"
	case "del":
		return "−"
	}
	return " "
}
