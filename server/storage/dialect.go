package storage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gorm.io/gorm"
)

// isExternal reports whether db is an external database, which has the tables as Nacos writes them. Otherwise it is SQLite.
func isExternal(db *gorm.DB) bool { return db.Name() != "sqlite" }

// dialect has the pieces of SQL in which the queries of the databases differ.
type dialect struct {
	// position is the format of the position of its second argument in its first, 0 if it isn't there.
	position string
	// lower is the format of a text in lower case, at least for ASCII.
	lower string
	// unindexed is the format of a column of text, or in SQLite any, whose index the query must not use.
	unindexed string
	// exact is the format of a column of text that is compared with its case. It is "" if all comparisons are.
	exact string
	// hint returns the clause that selects an index of the history. It is nil if the database takes no hints.
	hint func(historyIndex) string
}

var dialects = map[string]dialect{
	"sqlite": {position: "instr(%s, %s)", lower: "lower(%s)", unindexed: "+%s", hint: func(i historyIndex) string { return " INDEXED BY " + i.sqlite }},
	"mysql": {
		position: "instr(%s, %s)", lower: "lower(%s)", unindexed: "+%s", exact: "CONVERT(%s USING utf8mb4) COLLATE utf8mb4_bin",
		hint: func(i historyIndex) string { return " FORCE INDEX (" + i.mysql + ")" },
	},
	// The collation keeps the locale from changing ASCII letters, as a Turkish one would.
	"postgres": {position: "strpos(%s, %s)", lower: `lower(%s COLLATE "C")`, unindexed: "%s || ''"},
}

func dialectOf(db *gorm.DB) dialect { return dialects[db.Name()] }

// indexed returns the table of the history under an alias, with the hint for an index.
func (d dialect) indexed(alias string, i historyIndex) string {
	table := strings.TrimSpace("his_config_info " + alias)
	if d.hint == nil {
		return table
	}
	return table + d.hint(i)
}

// withCase returns a column of text so that comparisons respect its case, whatever the table's collation is.
func (d dialect) withCase(column string) string { return fmt.Sprintf(cmp.Or(d.exact, "%s"), column) }

// WithCase returns a column of text so that comparisons respect its case. They then use no index.
func WithCase(db *gorm.DB, column string) string { return dialectOf(db).withCase(column) }

// SameName returns the condition that two columns have the same text, in the same case.
func SameName(db *gorm.DB, a, b string) string { return compared(db, a, " = "+b).sql }

// compared returns the condition that a column passes a test, such as " = ?", in its own case.
func compared(db *gorm.DB, column, test string, args ...any) condition {
	d := dialectOf(db)
	if d.exact == "" {
		return condition{column + test, args}
	}
	// The index needs the plain condition, too.
	return condition{"(" + column + test + " AND " + d.withCase(column) + test + ")", slices.Concat(args, args)}
}

// isOneOf returns the condition that a column has one of these names.
func isOneOf(db *gorm.DB, column string, names []string) condition {
	return compared(db, column, " IN ?", names)
}

// has returns the condition that a column contains a text.
func (d dialect) has(column, text string) string {
	return fmt.Sprintf(d.position, column, text) + " > 0"
}

// hasLower returns the condition that one of the columns, in lower case, contains a text.
func (d dialect) hasLower(text string, columns ...string) string {
	conditions := make([]string, len(columns))
	for i, c := range columns {
		conditions[i] = d.has(fmt.Sprintf(d.lower, c), text)
	}
	return "(" + strings.Join(conditions, " OR ") + ")"
}
