// Command progress reads the output of go test -json. It prints one line for each package as soon as that has finished,
// the output of failed tests, and which tests were skipped and why. scripts/gotest.sh runs it.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"
)

// waitingInterval is how often the command prints a progress line while no package finishes.
const waitingInterval = 20 * time.Second

func main() {
	r := newReport(os.Stdout)
	flag.IntVar(&r.expected, "packages", 0, "number of packages that are tested")
	skipped := flag.String("skipped", os.DevNull, "file to which the skipped tests are appended")
	reduced := flag.String("reduced", os.DevNull, "file to which the tests that race.Enabled reduced are appended")
	passed := flag.String("passed", os.DevNull, "file to which each passed package is appended, with its number of tests and whether it was cached")
	flag.Parse()

	follow(r, bufio.NewReader(os.Stdin))
	for _, line := range r.skipped {
		fmt.Println(line)
	}
	err := errors.Join(appendLines(*skipped, r.skipped), appendLines(*reduced, r.reduced), appendLines(*passed, r.passed))
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// follow passes the lines of the input to the report until the input ends.
func follow(r *report, in *bufio.Reader) {
	lines := make(chan string)
	go func() {
		defer close(lines)
		for {
			line, err := in.ReadString('\n')
			lines <- line
			if err != nil {
				return
			}
		}
	}()
	tick := time.NewTicker(waitingInterval)
	defer tick.Stop()
	for {
		select {
		case line, ok := <-lines:
			if !ok {
				return
			}
			before := r.finished
			r.read(line)
			if r.finished > before {
				tick.Reset(waitingInterval)
			}
		case <-tick.C:
			r.printWaiting()
		}
	}
}

func appendLines(path string, lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(strings.Join(lines, "\n") + "\n")
	return errors.Join(err, f.Close())
}
