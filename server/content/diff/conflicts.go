package diff

import "bytes"

// Conflicts joins two texts whose common ancestor is unknown. Without it, an added line can't be told from a removed one, so
// each difference is marked as a conflict. It also returns their number.
func Conflicts(mine, theirs []byte) (text []byte, n int) {
	var out bytes.Buffer
	write := func(lines []Line) {
		for i := range lines {
			out.WriteString(lines[i].Text + "\n")
		}
	}
	lines := Lines(mine, theirs, Options{}).Lines
	for i := 0; i < len(lines); {
		if lines[i].Op == ' ' {
			write(lines[i : i+1])
			i++
			continue
		}
		mid := run(lines, i, '-')
		end := run(lines, mid, '+')
		out.WriteString(MarkMine + "\n")
		write(lines[i:mid])
		out.WriteString(MarkMiddle + "\n")
		write(lines[mid:end])
		out.WriteString(MarkTheirs + "\n")
		i, n = end, n+1
	}
	if n == 0 {
		return mine, 0
	}
	return out.Bytes(), n
}
