// Package output formats the results of commands: JSON, YAML, tables, and text that is safe for terminals.
package output

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Flags select the format of a command's result. Commands embed it and pass their result to Print.
type Flags struct {
	Output string `short:"o" enum:"table,json,yaml" default:"table" placeholder:"FORMAT" help:"Output format: table, json or yaml."`
}

// IsText reports whether the output is human-readable text. Only then may a command print more than its result.
func (f *Flags) IsText() bool { return f.Output == "" || f.Output == "table" }

// Print writes result to w as JSON, or as YAML with the same field names. For text output, it calls text instead.
// Lists in result must not be nil, so that scripts get [] instead of null.
func (f *Flags) Print(w io.Writer, result any, text func() error) error {
	if f.IsText() {
		return text()
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(result); err != nil {
		return err
	}
	if f.Output == "yaml" {
		out, err := jsonToYAML(b.Bytes())
		if err != nil {
			return fmt.Errorf("convert the result to YAML: %w", err)
		}
		b = *bytes.NewBuffer(out)
	}
	_, err := w.Write(b.Bytes())
	return err
}

// PrintData is like Print, for commands that print their text while they run.
func (f *Flags) PrintData(w io.Writer, result any) error {
	return f.Print(w, result, func() error { return nil })
}

// jsonToYAML converts JSON to YAML and keeps the order of the fields.
func jsonToYAML(text []byte) ([]byte, error) {
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	node, err := yamlNode(dec)
	if err != nil {
		return nil, err
	}
	return yaml.Dump(node, yaml.WithLineWidth(-1))
}

// yamlNode reads one JSON value.
func yamlNode(dec *json.Decoder) (*yaml.Node, error) {
	token, err := dec.Token()
	if err != nil {
		return nil, err
	}
	n := &yaml.Node{Kind: yaml.ScalarNode}
	switch v := token.(type) {
	case json.Delim:
		n.Kind = yaml.SequenceNode
		if v == '{' {
			n.Kind = yaml.MappingNode
		}
		for dec.More() { // in an object, names and values alternate
			child, err := yamlNode(dec)
			if err != nil {
				return nil, err
			}
			n.Content = append(n.Content, child)
		}
		if len(n.Content) == 0 {
			n.Style = yaml.FlowStyle
		}
		_, err = dec.Token()
		return n, err
	case string:
		n.SetString(v)
		if strings.ContainsAny(v, "\r\u0085\u2028\u2029") {
			n.Style = yaml.DoubleQuotedStyle // a block scalar would not preserve these line breaks
		}
	case json.Number:
		n.Value = v.String()
	case bool:
		n.Value = fmt.Sprint(v)
	default:
		n.Value = "null"
	}
	return n, nil
}
