package resource

import "strings"

// SplitList splits a comma-separated list, and cleans it as CleanList does.
func SplitList(list string) []string {
	if list == "" {
		return nil
	}
	return CleanList(strings.Split(list, ","))
}

// CleanList returns the items without surrounding blanks, and drops blank and duplicate ones. It returns nil if none is left.
func CleanList(items []string) []string {
	var out []string
	had := map[string]struct{}{}
	for _, one := range items {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		if _, again := had[one]; !again {
			had[one] = struct{}{}
			out = append(out, one)
		}
	}
	return out
}
