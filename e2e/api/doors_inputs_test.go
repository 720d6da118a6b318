package api

import (
	"fmt"
	"strings"
)

// input is a parameter, header, field of a body, flag or field of a form.
type input struct {
	// name is "comment" for a parameter, header, flag or form field, and a path such as "changes.0.tags" in a body.
	name string
	// place is where the door sends the input, in the door's own terms.
	place string
	// value is JSON in a body, unless the field is a string.
	value string
	// hasDefault means that the door has found a valid value by itself, such as "true" for a switch.
	hasDefault bool
	// mayFailPartly is set if its sample is partial.
	mayFailPartly bool
}

func (in input) String() string { return fmt.Sprintf("%s %s=%q", in.place, in.name, in.value) }

// sample says how to try an input.
type sample struct {
	// value is valid, so that the parser doesn't refuse it before the operation has seen it. It differs from the default.
	value string
	// narrows means that the input selects or guards what is written. An empty value must then count, too, because a script's
	// unset variable would otherwise widen the write. Other empty options are unset.
	narrows bool
	// noEffect is the reason why the input may leave the same stored state.
	noEffect string
	// partial is the reason why a call with the input may fail after it has written a part.
	partial string
}

// sampleSet has samples by the input's name, or by the last part of its path. Letter case and hyphens don't matter, so that
// "ifRevision" also serves --if-revision.
type sampleSet map[string]sample

// findSample returns the first sample for an input, from the most specific list to the most general.
func findSample(name string, lists ...sampleSet) (sample, bool) {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "-", "")) }
	last := name[strings.LastIndex(name, ".")+1:]
	for _, list := range lists {
		for _, wanted := range []string{name, last} {
			for key, s := range list {
				if plain(key) == plain(wanted) {
					return s, true
				}
			}
		}
	}
	return sample{}, false
}

// wrongMD5 is the MD5 of no content in the table.
const wrongMD5 = "0123456789abcdef0123456789abcdef"

// commonSamples are those of the inputs that mean the same in most writes.
func commonSamples() sampleSet {
	return sampleSet{
		"output":   {noEffect: "it formats the answer"},
		"wait":     {noEffect: "it delays the answer"},
		"timeout":  {noEffect: "it limits the wait for the answer"},
		"yes":      {noEffect: "it answers the question at a terminal"},
		"operator": {noEffect: "it names the user only if there is no login"},
		"encoding": {noEffect: "the files are ASCII"},

		"caller-cache": {value: "1ms", noEffect: "it delays the answer"},
		"emergency":    {noEffect: "the row has nothing to skip"},

		"If-Match":   {value: `"` + wrongMD5 + `"`},
		"ifMd5":      {value: wrongMD5},
		"ifRevision": {value: "999999"},
		"preview":    {value: wrongMD5},

		"group":   {value: "OTHER"},
		"gray":    {value: "beta", narrows: true},
		"canary":  {value: "beta", narrows: true},
		"comment": {value: "for a reason"},
		"reason":  {value: "for a reason"},

		"type":             {value: "text"},
		"desc":             {value: "a description"},
		"owner":            {value: "a-team"},
		"app":              {value: "shop"},
		"appName":          {value: "shop"},
		"tag":              {value: "blue"},
		"tags":             {value: "blue"},
		"use":              {value: "a use"},
		"effect":           {value: "an effect"},
		"schema":           {value: "a schema"},
		"dataKey":          {value: "a2V5"},
		"encryptedDataKey": {value: "a2V5"},

		"publishAt": {value: "{tomorrow}"},
		"publishMs": {value: "{tomorrowMs}"},
	}
}

// createsOnly has the samples of a route that never replaces anything.
func createsOnly() sampleSet {
	return sampleSet{"If-None-Match": {noEffect: "the route refuses to replace anything anyway"}}
}
