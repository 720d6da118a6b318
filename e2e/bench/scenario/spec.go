package scenario

import (
	"flag"
	"fmt"
	"io"
	"strings"
)

// Spec is a scenario with its options.
type Spec struct {
	Label    string // the text that it was parsed from
	Scenario Scenario
	Options  Options
}

// baseline is the list of scenarios for comparisons.
var baseline = []string{
	"config-publish-http",
	"config-publish-grpc",
	"config-get-http",
	"config-get-http-v3",
	"config-query-grpc",
	"instance-register-http",
	"instance-beat-http",
	"instance-list-http?instances=10",
	"instance-list-http?instances=100",
	"instance-register-grpc",
	"mixed",
	"steady-http?pace=2000&rate=100",
	"steady-grpc?pace=2000&rate=100",
	"longpoll-fanout?concurrency=1000",
	"longpoll-fanout?concurrency=5000",
	"grpc-fanout?concurrency=1000",
	"grpc-fanout?concurrency=5000",
	"grpc-fanout?concurrency=5000&read=true",
	"naming-fanout-grpc?concurrency=1000",
	"naming-fanout-grpc?concurrency=5000",
	"longpoll-idle?concurrency=1000",
	"longpoll-idle?concurrency=5000",
	"grpc-idle?concurrency=1000",
	"grpc-idle?concurrency=5000",
	"grpc-clients?concurrency=5000",
	"scale-load?total=10000",
	"cluster-notify?repeats=50&settle=50ms",
	"cluster-publish?concurrency=32",
	"cluster-publish?concurrency=256",
	"cluster-fanout?concurrency=1000",
	"quiet?apps=0",
	"quiet",
	"storm?sdk-timeout=30s",
	"storm?tls=true",
	"storm?cold=true&apps=100",
	"storm?cold=true&tls=true&sdk-timeout=30s",
	"failover",
	"failover?leader=true&tls=true",
	"deployment",
	"deployment?tls=true",
	"busy",
	"busy?tls=true",
	"age",
	"age?tls=true",
	"age?mysql=true",
	"age?postgres=true",
	"overload?apps=2000",
	"overload?apps=2000&memory=128&tls=true",
}

// ParseSpecs parses a comma-separated list of "scenario?option=value&option=value". "all" and "baseline" stand for
// several scenarios.
func ParseSpecs(list string, defaults Options) ([]Spec, error) {
	var specs []Spec
	for _, text := range expand(list) {
		spec, err := parseSpec(text, defaults)
		if err != nil {
			return nil, err
		}
		specs = append(specs, spec)
	}
	return specs, nil
}

func expand(list string) []string {
	var texts []string
	for _, text := range strings.Split(list, ",") {
		switch text = strings.TrimSpace(text); text {
		case "":
		case "baseline":
			texts = append(texts, baseline...)
		case "all":
			for _, s := range Scenarios() {
				texts = append(texts, s.Name)
			}
		default:
			texts = append(texts, text)
		}
	}
	return texts
}

func parseSpec(text string, defaults Options) (Spec, error) {
	name, overrides, _ := strings.Cut(text, "?")
	scenario, err := find(name)
	if err != nil {
		return Spec{}, err
	}
	spec := Spec{Label: text, Scenario: scenario, Options: defaults}
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	spec.Options.Bind(fs)
	for _, pair := range strings.FieldsFunc(overrides, func(r rune) bool { return r == '&' }) {
		key, value, _ := strings.Cut(pair, "=")
		if err := fs.Set(key, value); err != nil {
			return Spec{}, fmt.Errorf("scenario %q: option %q: %w", text, pair, err)
		}
	}
	if err := refuseNegative(fs); err != nil {
		return Spec{}, fmt.Errorf("scenario %q: %w", text, err)
	}
	return spec, nil
}

// refuseNegative returns an error if an option is negative. All numbers are counts, rates or times.
func refuseNegative(fs *flag.FlagSet) (err error) {
	fs.VisitAll(func(f *flag.Flag) {
		if value := f.Value.String(); strings.HasPrefix(value, "-") {
			err = fmt.Errorf("-%s is %s, but must not be negative", f.Name, value)
		}
	})
	return err
}
