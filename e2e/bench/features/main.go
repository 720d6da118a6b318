// Command features measures the CPU time that a server needs for each page, API request and command, and prints a Markdown table.
//
//	make bench-features EARLIER=HEAD~10 ARGS='-scale 10 -mysql'
//
// The exit code is 1 if a row failed. ../README.md describes the data and the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"syscall"
)

type options struct {
	scale int
	mysql bool
	only  *regexp.Regexp
}

func main() {
	o := options{only: regexp.MustCompile("")}
	binary := flag.String("binary", "bin/nacre", "the binary to measure")
	earlier := flag.String("earlier", "", "another binary to measure afterwards, for comparison")
	flag.IntVar(&o.scale, "scale", 1, "multiple of the usual size, such as 10")
	flag.BoolVar(&o.mysql, "mysql", false, "store the data in a new MariaDB, and count its CPU time and queries")
	flag.Func("only", "measure only the rows whose names match this regular expression", func(text string) (err error) {
		o.only, err = regexp.Compile(text)
		return err
	})
	flag.Parse()
	if o.scale < 1 || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	now, err := measureBinary(ctx, *binary, o)
	var before []result
	if *earlier != "" && ctx.Err() == nil {
		var earlierErr error
		before, earlierErr = measureBinary(ctx, *earlier, o)
		err = errors.Join(err, earlierErr)
	}
	stop()
	writeTable(os.Stdout, o, now, before)
	if err != nil {
		fmt.Fprintln(os.Stderr, "features:", err)
		os.Exit(1)
	}
}

// measureBinary returns the results of the rows that succeeded, and the errors of all others.
func measureBinary(ctx context.Context, binary string, o options) (results []result, _ error) {
	s, err := openSite(ctx, binary, o)
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", binary, err)
	}
	defer s.close()
	fmt.Fprintln(os.Stderr, "filling a new server of", binary)
	if err := s.seed(); err != nil {
		return nil, fmt.Errorf("fill %s: %w", binary, err)
	}
	var failures []error
	for _, part := range s.parts() {
		for _, r := range part.selected(o.only) {
			res, err := s.measure(r)
			if ctx.Err() != nil {
				return results, ctx.Err()
			}
			if err != nil {
				failures = append(failures, fmt.Errorf("%s, %s: %w", binary, r.name, err))
				fmt.Fprintln(os.Stderr, r.name, "failed:", err)
			} else if !r.isSetup {
				results = append(results, res)
				fmt.Fprintf(os.Stderr, "%-55s %s ms\n", r.name, res.cell(milliseconds))
			}
		}
	}
	return results, errors.Join(failures...)
}
