package settings

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/suggest"
)

// Source is the source of a value: "default", "flag --x", "environment NACRE_X" or "file PATH".
type Source string

// FromDefault is the source of values that were not set.
const FromDefault Source = "default"

// EnvPrefix is the prefix of all environment variables of Nacre.
const EnvPrefix = "NACRE_"

// Error describes an invalid setting.
type Error struct {
	// Setting is the name of the setting. Value is the invalid value; secrets are masked.
	Setting, Value string
	// Want describes the expected value, or why the value is rejected.
	Want string
	// From is the source of the value.
	From Source
}

// Error returns one sentence with the setting, its value, the source and the expected value.
func (e *Error) Error() string {
	if e.From == "" || e.From == FromDefault {
		return fmt.Sprintf("%s %q: %s", e.Setting, e.Value, e.Want)
	}
	return fmt.Sprintf("%s %q (%s): %s", e.Setting, e.Value, e.From, e.Want)
}

func wrong(setting, value, want string, args ...any) *Error {
	return &Error{Setting: setting, Value: value, Want: fmt.Sprintf(want, args...)}
}

// Env returns the environment variable of a setting.
func Env(name string) string {
	return EnvPrefix + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// Input holds the sources that Load reads settings from.
type Input struct {
	// Flags holds the values of the flags that were set, by name.
	Flags map[string]string
	// Environ is the environment in the format of os.Environ.
	Environ []string
	// Service adds the variables that systemd gives the service, if the settings file is ServiceFile.
	Service bool
}

// Load reads the settings from flags, environment and configuration file, and validates them. The error joins
// one *Error for each invalid setting. Warnings are sentences about ignored settings.
func Load(in Input) (s Settings, warnings []string, err error) {
	s = Default()
	s.from = make(map[string]Source, len(options))
	env := environ(in.Environ)
	// The path of the file is a setting, too, so determine it first.
	path, from := env[Env("config")], Source("environment "+Env("config"))
	if p, ok := in.Flags["config"]; ok {
		path, from = p, "flag --config"
	}
	var file map[string]string
	var serviceEnv map[string]Source
	if path != "" {
		var ignored bool
		if file, ignored, err = readFile(path); err != nil {
			e := wrong("config", path, "%s", err)
			e.From = from
			return s, nil, e
		}
		s.origin = &origin{in, file}
		if in.Service {
			serviceEnv, err = addServiceEnv(env, path)
			if err != nil {
				return s, nil, wrong("config", path, "%s", err)
			}
		}
		if ignored {
			warnings = append(warnings, fmt.Sprintf("no effect of the text after --- in %s: only the first YAML document is read; remove that line", path))
		}
	}
	var errs []error
	own := func(name string) string {
		value := cmp.Or(in.Flags[name], env[Env(name)], file[name])
		if name == "storage" {
			return storageName(value)
		}
		return value
	}
	nacos := &nacosEnv{}
	if on := own("nacos-env"); on != "" && find("nacos-env").set(&s, on) == nil && s.NacosEnv {
		nacos = readNacosEnv(in.Environ, own)
		s.takeover = nacos.takeover
		errs, warnings = nacos.errs, append(warnings, nacos.notes...)
	} else if on == "" {
		warnings = append(warnings, imageWarnings(in.Environ)...)
	}
	for _, o := range options {
		value, src, ok := "", Source(""), false
		if value, ok = in.Flags[o.name]; ok {
			src = Source("flag --" + o.name)
		} else if value, ok = env[Env(o.name)]; ok {
			src = cmp.Or(serviceEnv[Env(o.name)], Source("environment "+Env(o.name)))
		} else if value, ok = file[o.name]; ok {
			src = Source("file " + path)
		} else if value, ok = nacos.values[o.name]; ok {
			src = nacos.source(o.name)
		} else {
			continue
		}
		s.from[o.name] = src
		if err := o.set(&s, value); err != nil {
			errs = append(errs, s.sourced(err))
		}
	}
	if err := s.loadDSN(in.Environ); err != nil {
		errs = append(errs, s.sourced(err))
	}
	s.MasterKey = env[masterKeyEnv]
	s.ClusterKey = cmp.Or(env[keyEnv], nacos.values["cluster-key"])
	s.ConsoleShared = nacos.values["console-addr"] != "" && own("console-addr") == ""
	s.defaultAuth()
	if _, said := s.from["smtp-tls"]; !said && strings.HasSuffix(s.SMTPAddr, ":465") { // RFC 8314, 3.3
		s.SMTPTLS, s.from["smtp-tls"] = "on", "default for port 465"
	}
	if len(errs) > 0 {
		return s, nil, errors.Join(errs...)
	}
	warnings = slices.Concat(warnings, s.dnsWarnings(), s.networkWarnings())
	return s, slices.Concat(warnings, s.literalWarnings(env), s.directoryWarnings(), unknownEnv(env)), s.Validate()
}

func environ(list []string) map[string]string {
	env := make(map[string]string)
	for _, pair := range list {
		// An empty variable counts as not set, as usual in compose files and shells.
		if name, value, _ := strings.Cut(pair, "="); strings.HasPrefix(name, EnvPrefix) && value != "" {
			env[name] = value
		}
	}
	return env
}

// notSettings are prefixes of environment variables that are not settings. Kubernetes sets some of them for a
// service called nacre.
var notSettings = []string{"NACRE_TEST_", "NACRE_PROFILE_", "NACRE_ADMIN_PASSWORD", "NACRE_PASSWORD", "NACRE_TOKEN", "NACRE_SETUP_TOKEN", "NACRE_CLUSTER_KEY", masterKeyEnv, "NACRE_SERVER", "NACRE_SERVICE_", "NACRE_PORT"}

func unknownEnv(env map[string]string) []string {
	var warnings []string
	for name := range env {
		known := slices.ContainsFunc(options, func(o option) bool { return Env(o.name) == name }) ||
			slices.ContainsFunc(notSettings, func(p string) bool { return strings.HasPrefix(name, p) })
		if !known {
			setting := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, EnvPrefix), "_", "-"))
			warnings = append(warnings, fmt.Sprintf("unknown environment variable %s ignored%s", name, nearest(setting, Env)))
		}
	}
	slices.Sort(warnings)
	return warnings
}

// readFile reads a settings file. `ignored` reports whether there is text after its first document.
func readFile(path string) (values map[string]string, ignored bool, err error) {
	b, err := bounded.ReadFile(path)
	if path == "/dev/stdin" && errors.Is(err, os.ErrNotExist) { // Windows has no such file
		b, err = bounded.ReadAll(os.Stdin)
	}
	if err != nil {
		var pe *os.PathError
		if errors.As(err, &pe) {
			err = pe.Err
		}
		return nil, false, fmt.Errorf("must be a readable YAML file: %w", err)
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(b, &doc); err != nil {
		return nil, false, fmt.Errorf("must be YAML: %w", err)
	}
	values, err = readDocument(&doc)
	return values, hasLaterDocument(b), err
}

// hasLaterDocument reports whether anything but comments follows the first YAML document.
func hasLaterDocument(b []byte) bool {
	for documents, first := yaml.NewDecoder(bytes.NewReader(b)), true; ; first = false {
		var doc yaml.Node
		if err := documents.Decode(&doc); err != nil {
			return !errors.Is(err, io.EOF)
		}
		if !first && len(doc.Content) > 0 && doc.Content[0].Tag != "!!null" {
			return true
		}
	}
}

func readDocument(doc *yaml.Node) (map[string]string, error) {
	values := make(map[string]string)
	if len(doc.Content) == 0 {
		return values, nil // an empty file sets nothing
	}
	top := doc.Content[0]
	if top.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("line %d: must be a list of settings in the form `name: value`, one per line", top.Line)
	}
	for i := 0; i+1 < len(top.Content); i += 2 {
		key, val := top.Content[i], top.Content[i+1]
		name := key.Value
		o := find(name)
		switch {
		case o == nil:
			return nil, fmt.Errorf("line %d: unknown setting %q%s", key.Line, name, nearest(name, nil))
		case name == "config":
			return nil, fmt.Errorf("line %d: a settings file cannot include another one", key.Line)
		}
		if _, twice := values[name]; twice {
			return nil, fmt.Errorf("line %d: duplicate setting %q", key.Line, name)
		}
		text, ok := scalar(val)
		if !ok {
			return nil, fmt.Errorf("line %d: %q must be a single value or a list of values", val.Line, name)
		}
		values[name] = text
	}
	return values, nil
}

func scalar(n *yaml.Node) (string, bool) {
	switch n.Kind {
	case yaml.ScalarNode:
		if n.Tag == "!!null" {
			return "", true
		}
		return n.Value, true
	case yaml.SequenceNode:
		items := make([]string, len(n.Content))
		for i, c := range n.Content {
			if c.Kind != yaml.ScalarNode {
				return "", false
			}
			items[i] = c.Value
		}
		return strings.Join(items, ","), true
	}
	return "", false
}

func find(name string) *option {
	for i := range options {
		if options[i].name == name {
			return &options[i]
		}
	}
	return nil
}

// nearest returns "; did you mean x?" for the most similar setting, or "" if none is similar.
func nearest(name string, as func(string) string) string {
	best := suggest.Nearest(name, func(yield func(string) bool) {
		for _, o := range options {
			if !yield(o.name) {
				return
			}
		}
	})
	if best == "" {
		return ""
	}
	if as != nil {
		best = as(best)
	}
	return "; did you mean " + best + "?"
}

func (s *Settings) sourced(err error) error {
	var e *Error
	if !errors.As(err, &e) {
		return err
	}
	c := *e
	if from, ok := s.from[c.Setting]; ok {
		c.From = from
	}
	if o := find(c.Setting); o != nil && o.secret && c.Value != "" {
		c.Value = masked
	}
	return &c
}
