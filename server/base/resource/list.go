package resource

import "strings"

// SplitList splits a comma-separated list and drops blank and duplicate items.
func SplitList(list string) []string {
	var out []string
	had := map[string]struct{}{}
	for one := range strings.SplitSeq(list, ",") {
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
