package ops

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/schema"
)

const portSchema = `{"properties":{"server":{"properties":{"port":{"type":"integer","maximum":65535}}}}}`

func ruleFor(namespace, text string) schema.Rule {
	return schema.Rule{Name: "r", Namespaces: []string{namespace}, Group: "*", DataID: "*", Schema: text, OwnSchema: text == "", Enforced: true}
}

func (r *rig) saveRule(rule schema.Rule) {
	r.t.Helper()
	_, err := r.Rules.Save(r.t.Context(), r.as("admin"), RuleChange{Rule: rule})
	r.must(err)
}

func (r *rig) writeAs(user string, ch Change) error {
	_, err := r.Configs.Write(r.t.Context(), r.as(user), ch)
	return err
}

func ruledKey(namespace, dataID string) config.Key {
	return config.Key{Namespace: namespace, Group: "g", DataID: dataID}
}

func TestRuleMessagesDoNotDependOnSecrets(t *testing.T) {
	t.Parallel()
	const invalid = "*Tulip" // a publish with it is refused for its syntax, before the rules apply
	var answers []string
	refusals := make(map[string]string)
	for _, secret := range []string{invalid, "Tulip", "|\n  Tulip\n  b"} {
		r, ctx, k := newRig(t), t.Context(), ruledKey("dev", "a.yml")
		r.must(r.writeAs("admin", put(k, "password: "+secret+"\nport: 1\n")))
		rule := ruleFor("dev", `{"properties":{"password":{"minLength":20},"port":{"maximum":9}}}`)
		r.saveRule(rule)
		console := r.CallerOf(r.d.Users.User("admin"), Origin{Via: journal.ByConsole, Session: "s"})
		var all strings.Builder
		for _, c := range []Caller{r.as("vw"), console} {
			for _, port := range []string{"2", "10"} {
				text := "password: ((hidden))\nport: " + port + "\n"
				found, err := r.Rules.Check(ctx, c, k, "yaml", "", []byte(text))
				r.must(err)
				_, err = r.Configs.Write(ctx, c, put(k, text))
				want := schema.CodeBroken
				if secret == invalid {
					want = mask.CodeHidden
				}
				if fault.CodeOf(err) != want || strings.Contains(fault.TextOf(err), "Tulip") {
					t.Errorf("%q with port %s: %v", secret, port, err)
				}
				refusals[secret] += fmt.Sprintln(err)
				fmt.Fprintln(&all, found)
			}
		}
		report, err := r.Rules.Scan(ctx, console, rule, "", time.Minute)
		r.must(err)
		fmt.Fprintln(&all, report.First[0].First, r.Configs.enforceRules(ctx, Caller{}, &config.PublishRequest{Key: k, Content: r.Configs.formal(k).Content}, noPeers))
		if answers = append(answers, all.String()); all.String() != answers[0] || !strings.Contains(all.String(), "line 2, port: must be at most 9") {
			t.Errorf("%q:\n%s\nfirst:\n%s", secret, all.String(), answers[0])
		}
		if err := r.writeAs("rw", put(k, "password: ((hidden))\nport: 2\n")); !strings.Contains(fault.TextOf(err), "line 1") {
			t.Errorf("a reader is told %v", err)
		}
		if _, err := r.Rules.Scan(ctx, r.as("vw"), rule, "", time.Minute); fault.KindOf(err) != fault.Denied {
			t.Errorf("scan without r: %v", err)
		}
	}
	if short, long := refusals["Tulip"], refusals["|\n  Tulip\n  b"]; short != long {
		t.Errorf("the refusals depend on the secret:\n%s\n%s", short, long)
	}
}

func TestUniqueItemsConfirmNoGuess(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), ruledKey("dev", "a.yml")
	r.must(r.writeAs("admin", put(k, "all:\n- password: Tulip\nports: [1]\n")))
	r.saveRule(ruleFor("dev", `{"additionalProperties":{"uniqueItems":true}}`))
	shown := r.Configs.current(k, "").String()
	if err := r.writeAs("vw", put(k, strings.Replace(shown, "[1]", "[1, 1]", 1))); fault.CodeOf(err) != schema.CodeBroken {
		t.Errorf("visible duplicates: %v", err)
	}
	r.must(r.writeAs("vw", put(k, strings.Replace(shown, "ports", "- password: Tulip\nports", 1))))
}

func TestRulesDoNotRevealInheritedFile(t *testing.T) {
	t.Parallel()
	r, ctx, k := newRig(t), t.Context(), ruledKey("dev", "app-test.yml")
	r.must(r.d.Users.Accounts.AddUser(ctx, auth.Actor{User: "admin"}, "one", "correct horse battery staple", "one"))
	_, err := r.d.Users.Accounts.Permit(ctx, auth.Actor{User: "admin"}, false, auth.Permission{Role: "one", Resource: "dev:g:config/app-test.yml", Action: "rw"})
	r.must(err)
	r.must(r.writeAs("admin", put(ruledKey("dev", "app.yml"), "a: 1")))
	rule := ruleFor("dev", `{"required":["a","b"]}`)
	r.saveRule(rule)
	for user, want := range map[string]string{"one": "[]", "vw": "[line 1: missing key b]"} {
		if found, err := r.Rules.Check(ctx, r.as(user), k, "yaml", "", []byte("c: 1")); fmt.Sprint(found) != want {
			t.Errorf("%s: %v, %v", user, found, err)
		}
	}
	r.must(r.writeAs("one", put(k, "b: 1")))
	rule.Group, rule.DataID = k.Group, k.DataID
	if _, err := r.Rules.Scan(ctx, r.as("one"), rule, "", time.Minute); fault.KindOf(err) != fault.Denied {
		t.Errorf("scan: %v", err)
	}
}

func TestPublisherCannotEscapeRule(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.saveRule(ruleFor("dev", portSchema))
	const bad = "server:\n  port: 80800\n"
	aesKey := aescipher.NewKey()
	encrypted, _ := aescipher.Encrypt(aesKey, []byte(bad))
	for _, tt := range []struct {
		dataID, typ, key, content string
		valid                     bool
	}{
		{"a.yml", "properties", "", bad, false},
		{"a.yml", "text", "", bad, false},
		{"a.yml", "html", "", bad, false},
		{"a.properties", "yaml", "", "server.port=80800", false},
		{"a", "properties", "", "a=b: 1\nc=d: 1\ne=f: 1\n" + bad, false},
		{"a", "yaml", "", "server.port=80800", false},
		{"cipher-a.yml", "yaml", "fake", bad, false},
		{"cipher-aes-a.yml", "yaml", aesKey, string(encrypted), false},
		{"cipher-b.json", "json", "key", "c2VjcmV0Cg==", true},
		{"a", "properties", "", "server.port=80\nurl=a: b: c\n", true},
		{"a.txt", "yaml", "", "server:\n  port: 80\n", true},
	} {
		ch := put(ruledKey("dev", tt.dataID), tt.content)
		ch.Give(config.FieldType, tt.typ)
		ch.Give(config.FieldDataKey, tt.key)
		if err := r.writeAs("rw", ch); (err == nil) != tt.valid || err != nil && fault.CodeOf(err) != schema.CodeBroken {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}

func TestPublisherCannotDropSchemaAttribute(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.saveRule(ruleFor("*", ""))
	const good, bad = "server: {port: 1}", "server: {port: 80800}"
	with := func(namespace, content, own string) Change {
		ch := put(ruledKey(namespace, "a.yml"), content)
		ch.Give(config.FieldSchema, own)
		return ch
	}
	without := put(ruledKey("dev", "a.yml"), bad)
	without.Keep = 0
	for i, tt := range []struct {
		user    string
		ch      Change
		refused bool
	}{
		{"rw", with("dev", good, portSchema), false},
		{"rw", with("prod", good, portSchema), false},
		{"vw", with("dev", good, ""), true},
		{"rw", with("dev", bad, ""), true},
		{"rw", without, true},
		{"rw", Removal(without.Key, "", config.Note{}), false},
		{"rw", without, true},
		{"rw", with("dev", good, ""), false},
		{"rw", with("prod", good, "{}"), true},
		{"admin", with("prod", good, "{}"), false},
	} {
		if err := r.writeAs(tt.user, tt.ch); (err != nil) != tt.refused {
			t.Errorf("step %d: %v", i, err)
		}
	}
}

func TestOnlyAdministratorsWeakenProtectedRules(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	_, err := r.Namespaces.Create(ctx, r.as("admin"), NamespaceChange{ID: "eu1", Name: "Europe", Production: new(true)}, false)
	r.must(err)
	rule := ruleFor("eu*", portSchema)
	rule.DataID = "app*"
	for name, tt := range map[string]struct {
		change func(*RuleChange)
		denied bool
	}{
		"off":      {func(x *RuleChange) { x.Enforced = false }, true},
		"schema":   {func(x *RuleChange) { x.Schema = "{}" }, true},
		"narrowed": {func(x *RuleChange) { x.DataID = "app*.yml" }, true},
		"moved":    {func(x *RuleChange) { x.Namespaces = []string{"dev"} }, true},
		"widened":  {func(x *RuleChange) { x.Namespaces, x.DataID = []string{"*"}, "a*" }, false},
		"missing":  {func(x *RuleChange) { x.Enforced, x.KeepEnforced = false, true }, false},
	} {
		r.saveRule(rule)
		ch := RuleChange{Rule: rule}
		tt.change(&ch)
		if _, err := r.Rules.Save(ctx, r.as("rw"), ch); (fault.KindOf(err) == fault.Denied) != tt.denied || !r.d.Rules.Get("r").Enforced {
			t.Errorf("%s: %v", name, err)
		}
	}
	r.saveRule(rule) // the last row may have widened it to other protected namespaces
	r.d.Auth = false
	if _, err := r.Rules.Delete(ctx, r.CallerOf(nil, Origin{}), "r", nil); fault.KindOf(err) != fault.Denied {
		t.Errorf("anonymous: %v", err)
	}
	r.must(r.Namespaces.SetProduction(ctx, r.as("admin"), "eu1", false))
	_, err = r.Rules.Delete(ctx, r.as("rw"), "r", nil)
	r.must(err)
}

func TestDeletingMissingRuleNeedsPermission(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for user, allowed := range map[string]bool{"v": false, "rw": true} {
		if existed, err := r.Rules.Delete(t.Context(), r.as(user), "missing", nil); existed || (err == nil) != allowed {
			t.Errorf("%s: %v, %v", user, existed, err)
		}
	}
}

func TestProductionSurvivesRenaming(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	r.d.Auth = false
	anybody := r.CallerOf(nil, Origin{})
	_, err := r.Namespaces.Create(ctx, anybody, NamespaceChange{ID: "a", Name: "Production"}, false)
	r.must(err)
	_, err = r.Namespaces.Update(ctx, anybody, NamespaceChange{ID: "a", Name: "Live"})
	r.must(err)
	off := NamespaceChange{ID: "a", Name: "prod", Production: new(false)}
	if _, err := r.Namespaces.Update(ctx, anybody, off); fault.KindOf(err) != fault.Denied || !r.Namespaces.IsProduction("a") {
		t.Errorf("the mark is lost: %v", err)
	}
	if _, err := r.Namespaces.Update(ctx, r.as("admin"), off); err != nil || r.Namespaces.IsProduction("a") {
		t.Errorf("the name overrides the mark: %v", err)
	}
}
