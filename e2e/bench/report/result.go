// Package report formats results as text, JSON and Markdown.
package report

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"
)

// Direction tells whether higher or lower values of a figure are better.
type Direction int

// Neutral means that neither higher nor lower is better.
const (
	Neutral Direction = iota
	Higher
	Lower
)

// Figure is a measured value. The name ends with the unit.
type Figure struct {
	Name  string
	Value float64
	Good  Direction
}

// Figures is a list of figures. In JSON it is an object that keeps the order of the list.
type Figures []Figure

// MarshalJSON writes {"name": value, ...}.
func (f Figures) MarshalJSON() ([]byte, error) {
	var out bytes.Buffer
	out.WriteByte('{')
	for i, figure := range f {
		if i > 0 {
			out.WriteByte(',')
		}
		value, err := json.Marshal(figure.Value)
		if err != nil {
			return nil, err
		}
		name, _ := json.Marshal(figure.Name)
		out.Write(name)
		out.WriteByte(':')
		out.Write(value)
	}
	out.WriteByte('}')
	return out.Bytes(), nil
}

// Get returns the value of a figure, and false if there is none with this name.
func (f Figures) Get(name string) (float64, bool) {
	for _, figure := range f {
		if figure.Name == name {
			return figure.Value, true
		}
	}
	return 0, false
}

// Result is the result of running a scenario on a server.
type Result struct {
	Scenario     string    `json:"scenario"`
	Server       string    `json:"server"`
	Addr         string    `json:"addr"`
	API          string    `json:"api,omitempty"`
	TLS          bool      `json:"tls,omitempty"`
	Round        int       `json:"round,omitempty"`
	Started      time.Time `json:"started"`
	Concurrency  int       `json:"concurrency"`
	Seconds      float64   `json:"seconds"`
	Ops          int64     `json:"ops"`
	Errors       int64     `json:"errors"`
	ErrorSamples []string  `json:"error_samples,omitempty"`
	Notes        []string  `json:"notes,omitempty"`
	Skipped      string    `json:"skipped,omitempty"`
	LoadAverage  float64   `json:"load_average"`
	Figures      Figures   `json:"figures"`
}

// Add adds a figure.
func (r *Result) Add(name string, value float64, good Direction) {
	r.Figures = append(r.Figures, Figure{Name: name, Value: value, Good: good})
}

// Fail adds an error.
func (r *Result) Fail(err error) { r.AddErrors(1, []string{err.Error()}) }

// maxSamples is the maximum number of error texts and notes in a result.
const maxSamples = 5

// AddErrors adds n errors with the texts of some of them.
func (r *Result) AddErrors(n int64, samples []string) {
	r.Errors += n
	free := max(maxSamples-len(r.ErrorSamples), 0)
	r.ErrorSamples = append(r.ErrorSamples, samples[:min(len(samples), free)]...)
}

// Note adds a remark that is not an error.
func (r *Result) Note(text string) {
	if len(r.Notes) < maxSamples && !slices.Contains(r.Notes, text) {
		r.Notes = append(r.Notes, text)
	}
}
