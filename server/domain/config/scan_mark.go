package config

// Another program's history row gets its revision from a scan. After a failover that loses writes, a second scan can give
// the same row the same revision. A reader at that position would then get no gap for the changes that were lost before it.
// So each scan appends a random mark to the ext_info of its rows, and their positions depend on it.

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A mark is a number in binary. Its digits are white space, for the same reason as ImportMark.
const (
	scanMarkLength = 32
	scanMarkDigits = " \n"
)

var toScanMarkDigits = strings.NewReplacer("0", scanMarkDigits[:1], "1", scanMarkDigits[1:])

// NewScanMark returns a random mark.
func NewScanMark() string {
	return toScanMarkDigits.Replace(fmt.Sprintf("%0*b", scanMarkLength, rand.Uint32()))
}

// scanMark returns the mark at the end of the row's ExtInfo, or "" if it has none.
func (h *History) scanMark() string {
	start := len(h.ExtInfo) - scanMarkLength
	if start < 0 || strings.Trim(h.ExtInfo[start:], scanMarkDigits) != "" {
		return ""
	}
	return h.ExtInfo[start:]
}
