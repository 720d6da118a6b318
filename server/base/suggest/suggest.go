// Package suggest finds the name that a user probably meant.
package suggest

import "iter"

// Nearest returns the candidate that is most similar to name, or "" if none is similar. It allows one typo in names
// shorter than 4 bytes, two in names shorter than 8 bytes, and three in longer ones.
func Nearest(name string, candidates iter.Seq[string]) string {
	best, limit := "", 3
	switch {
	case len(name) < 4:
		limit = 1
	case len(name) < 8:
		limit = 2
	}
	for c := range candidates {
		if d := distance(name, c); d <= limit && d < len(c) {
			best, limit = c, d-1
		}
	}
	return best
}

// distance returns the number of inserted, deleted, replaced and swapped bytes between a and b.
func distance(a, b string) int {
	before, above, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before, above, row = above, row, before
		row[0] = i + 1
		for j := range len(b) {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			row[j+1] = min(above[j+1]+1, row[j]+1, above[j]+cost)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
