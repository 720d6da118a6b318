package output

import "io"

// guarded is a terminal that receives no control characters.
type guarded struct{ to io.Writer }

// Guard returns w itself, unless it is a terminal. Then it returns a writer that applies EscapeControl to each write, so
// that no text from users can control the terminal, whichever message contains it.
func Guard(w io.Writer) io.Writer {
	if IsTerminal(w) {
		return guarded{Unguarded(w)}
	}
	return w
}

// Unguarded undoes Guard, for colors, progress bars and child processes.
func Unguarded(w io.Writer) io.Writer {
	if g, ok := w.(guarded); ok {
		return g.to
	}
	return w
}

// Write implements io.Writer. b must consist of whole characters.
func (g guarded) Write(b []byte) (int, error) {
	if _, err := io.WriteString(g.to, EscapeControl(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}
