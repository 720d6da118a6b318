package format

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Pretty formats json, yaml and xml with an indent of two spaces. Keys, values and comments stay the
// same. It returns an Invalid fault for all other formats, if the content has an error, and if formatting
// would change keys or values.
func Pretty(t Type, content []byte) ([]byte, error) {
	lay := map[Type]func([]byte) ([]byte, error){JSON: prettyJSON, YAML: prettyYAML, XML: prettyXML}[t]
	if lay == nil {
		return nil, fault.New(fault.Invalid, "content of type %q cannot be formatted; supported types are json, yaml and xml", string(t))
	}
	before, err := Flatten(t, content)
	if err != nil {
		return nil, err
	}
	out, err := lay(bytes.TrimPrefix(content, bom))
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "the content cannot be formatted: %s", shown(err.Error()))
	}
	if after, err := Flatten(t, out); err != nil || !slices.EqualFunc(before, after, samePair) {
		return nil, fault.New(fault.Invalid, "the content cannot be formatted without changing its meaning")
	}
	return out, nil
}

// samePair reports whether two pairs are equal except for their lines.
func samePair(a, b Pair) bool { return a.Key == b.Key && a.Value == b.Value && a.Quoted == b.Quoted }

func prettyYAML(content []byte) ([]byte, error) {
	docs, _, err := loadYAML(content)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	d, err := yaml.NewDumper(&b, yaml.WithIndent(2), yaml.WithLineWidth(-1))
	if err != nil {
		return nil, err
	}
	for _, n := range docs {
		if err := d.Dump(n); err != nil {
			return nil, err
		}
	}
	if err := d.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

// prettyXML puts each element on its own line if only white space separates the elements. An element that
// contains text is left unchanged, including its child elements.
func prettyXML(content []byte) ([]byte, error) {
	d := xml.NewDecoder(bytes.NewReader(content))
	d.Strict = false // Flatten has already validated the content
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	root, err := readXML(d, content)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	for _, n := range root.children {
		n.write(&b, 0)
	}
	return b.Bytes(), nil
}

// xmlNode is an XML element or, if `element` is false, any other node such as text or a comment.
type xmlNode struct {
	head, tail []byte // the tags, as in the source
	children   []*xmlNode
	element    bool
	space      bool // only white space
	text       bool // character data
	from       int
}

func readXML(d *xml.Decoder, content []byte) (*xmlNode, error) {
	open := []*xmlNode{{element: true}}
	for {
		from := int(d.InputOffset())
		t, err := d.RawToken()
		if err == io.EOF {
			return open[0], nil
		}
		if err != nil {
			return nil, err
		}
		raw := content[from:d.InputOffset()]
		top := open[len(open)-1]
		n := &xmlNode{head: raw, from: from}
		switch t.(type) {
		case xml.StartElement:
			n.element = true
			open = append(open, n)
		case xml.EndElement:
			top.tail = content[from:d.InputOffset()]
			open = open[:len(open)-1]
			continue
		case xml.CharData:
			n.text = true
			n.space = len(bytes.TrimSpace(raw)) == 0
		}
		top.children = append(top.children, n)
	}
}

// mixed reports whether the white space in n is part of its content, because n contains text or an xml:space
// attribute.
func (n *xmlNode) mixed() bool {
	for _, c := range n.children {
		if c.text && !c.space {
			return true
		}
	}
	return bytes.Contains(n.head, []byte("xml:space"))
}

func (n *xmlNode) write(b *bytes.Buffer, depth int) {
	if n.space {
		return
	}
	indent := strings.Repeat("  ", depth)
	b.WriteString(indent)
	switch {
	case !n.element:
		b.Write(bytes.TrimSpace(n.head))
	case n.mixed() || len(n.children) == 0:
		n.raw(b)
	default:
		b.Write(n.head)
		b.WriteByte('\n')
		for _, c := range n.children {
			c.write(b, depth+1)
		}
		b.WriteString(indent)
		b.Write(n.tail)
	}
	b.WriteByte('\n')
}

// raw writes n unchanged.
func (n *xmlNode) raw(b *bytes.Buffer) {
	b.Write(n.head)
	for _, c := range n.children {
		c.raw(b)
	}
	b.Write(n.tail)
}
