package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// This file has the checks of what applications will find on Nacre: their logins, canary releases and AI resources.

// requiresLogin reports whether applications must log in.
func (s *nacosSource) requiresLogin(ctx context.Context) (bool, error) {
	var state struct {
		AuthEnabled string `json:"auth_enabled"`
	}
	path := s.path("/v1/console/server/state", "/v3/admin/core/state")
	status, body, err := s.fetch(ctx, path, nil)
	if err != nil {
		return false, err
	}
	if _, err := s.decode(status, body, path, &state); err == nil && state.AuthEnabled != "" {
		return state.AuthEnabled == "true", nil
	}
	// Older versions of Nacos don't say it, so ask as an application without a login.
	anonymous := &nacosSource{base: s.base, http: s.http, v3: s.v3}
	query := s.ofConfig(resource.ConfigKey{Namespace: resource.DefaultNamespace, Group: resource.DefaultGroup, DataID: "nacre-login-probe"})
	status, _, err = anonymous.send(ctx, http.MethodGet, s.path("/v1/cs/configs", "/v3/client/cs/config"), query, nil)
	isDenied := status == http.StatusForbidden || status == http.StatusUnauthorized
	if err == nil && !isDenied && status != http.StatusOK && status != http.StatusNotFound {
		err = &sourceError{status, fmt.Sprintf("%s at %s answers a request without a login with status %d", s.product(), s.base, status)}
	}
	return isDenied, err
}

// hasSameLogin reports whether the command logs in to both servers as this user, with one password.
func (l *link) hasSameLogin(user string) bool {
	isUser := user == l.source.user && user == l.server.User
	return isUser && l.source.password != "" && l.source.password == l.server.Password
}

// findLogins lists why Nacre may refuse applications that Nacos serves.
func (s *survey) findLogins(ctx context.Context) error {
	if required, err := s.nacreRequiresLogin(ctx); err != nil || !required {
		return err
	}
	if len(s.uses) == 0 && s.nacreIsInUse(ctx) {
		return nil // all applications have moved, and findRefused shows how they fare
	}
	required, err := s.registries[atNacos].requiresLogin(ctx)
	switch {
	case err != nil:
		return err
	case !required && len(s.link.access.Networks) > 0:
		return s.compareNetworks(ctx)
	case !required:
		s.report.addLogin("applications need no login at Nacos, but Nacre refuses them without one; give each a user, list their networks in network-users, or start Nacre with --insecure")
		return nil
	case s.link.isShared():
		return nil
	}
	return s.compareAccounts(ctx)
}

// findRefused lists the applications that have switched and are refused.
func (s *survey) findRefused(ctx context.Context) error {
	problems, err := s.problems(ctx, finding.LoginRefused.ID, finding.PermissionMissing.ID, finding.RegistrationRefused.ID)
	s.report.Refused = append(s.report.Refused, problems...)
	return err
}

// findStoppedBridge reports a bridge that should mirror the providers at Nacos, but doesn't work.
func (s *survey) findStoppedBridge(ctx context.Context) error {
	record, _ := s.link.state()
	shouldMirror := slices.ContainsFunc(record.Runs, func(run apitypes.BridgeRun) bool { return run.Instances })
	if !shouldMirror || s.originals[atNacos] == 0 {
		return nil
	}
	problems, err := s.problems(ctx, "bridge-stopped")
	s.report.Bridge = append(s.report.Bridge, problems...)
	return err
}

// problems returns the texts of Nacre's findings of these kinds.
func (s *survey) problems(ctx context.Context, ids ...string) (texts []string, _ error) {
	var result apitypes.Findings
	if err := s.link.server.Get(ctx, "/findings", nil, &result); err != nil {
		return nil, err
	}
	for _, f := range result.Findings {
		if slices.Contains(ids, f.ID) {
			texts = append(texts, f.Problem)
		}
	}
	return texts, nil
}

// nacreIsInUse reports whether applications are known to work with Nacre.
func (s *survey) nacreIsInUse(ctx context.Context) bool {
	var summary struct{ Listenings int }
	_ = s.link.server.Get(ctx, "/delivery/summary", nil, &summary) // without an answer, no listener is known
	return s.movedProviders > 0 || summary.Listenings > 0
}

// compareAccounts lists the accounts of Nacos that were never copied. A dry run compares the copies.
func (s *survey) compareAccounts(ctx context.Context) error {
	there, err := s.registries[atNacos].accounts(ctx)
	if err != nil {
		return err
	}
	here, err := s.registries[atNacre].accounts(ctx)
	if err != nil {
		return err
	}
	copies, err := s.link.copies(ctx, "/bridges/rows", "", backup.Users, backup.Permissions)
	if err != nil {
		return err
	}
	isCopied := make(map[apitypes.CopyKey]bool)
	for _, c := range copies {
		isCopied[c.Key] = true
	}
	var missing, withoutHash []string
	for _, u := range there.users {
		name := u.Username
		switch {
		case isCopied[userCopy(name)], s.link.hasSameLogin(name):
		case !u.hasHash():
			withoutHash = append(withoutHash, name)
		case slices.ContainsFunc(here.users, func(own sourceUser) bool { return own.Username == name }):
			s.report.addLogin("%s", ownUserText(name))
		default:
			missing = append(missing, userCopy(name).String())
		}
	}
	for _, p := range there.permissions {
		if !isCopied[p.key()] && !slices.Contains(here.permissions, p) {
			missing = append(missing, p.key().String())
		}
	}
	if len(withoutHash) > 0 {
		s.report.addLogin("Nacos returns no password hash of %s, so these can't be copied or compared; give them the same passwords on Nacre", brief(withoutHash))
	}
	if len(missing) > 0 {
		s.report.addLogin("not on Nacre: %s; %s", brief(missing), s.copyEverything())
	}
	return nil
}

func (s *survey) copyEverything() string {
	return "run `" + s.link.command("follow", "--once", "--everything") + "`"
}

// ownUserText explains the risk of a user that exists on both servers, and wasn't copied.
func ownUserText(name string) string {
	return fmt.Sprintf("Nacre has its own user %s, and refuses applications that send another password for it; --overwrite with --everything copies the password of Nacos", name)
}

// findCanaries lists the canary releases at Nacos while they are not followed. Their clients would get the published content.
func (s *survey) findCanaries(ctx context.Context) error {
	record, _ := s.link.state()
	if record.Everything || record.Source.Shared || s.registries[atNacos].rnacos {
		return nil
	}
	reader := &rowFollower{follower: s.follower}
	return inParallel(ctx, s.configs, func(ctx context.Context, k resource.ConfigKey) error {
		state := &scopeState{scope: scope{backup.Grays, k.Namespace, k.Group, k.DataID}}
		err := reader.read(ctx, state)
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, row := range state.rows {
			s.report.Pending = append(s.report.Pending, row.Key.String()+": not copied; "+s.copyEverything())
		}
		return err
	})
}

// aiKinds are the AI resources that Nacos keeps in tables of their own, all of them since version 3.3.
var aiKinds = []struct{ path, one, many string }{
	{"skills", "skill", "skills"}, {"agentspecs", "AgentSpec", "AgentSpecs"}, {"prompt", "prompt", "prompts"},
	{"a2a", "agent", "agents"}, {"mcp", "MCP server", "MCP servers"},
}

// aiNames lists the AI resources of one kind. There are none if the server doesn't have that kind.
func (s *nacosSource) aiNames(ctx context.Context, kind, namespace string) (names []string, err error) {
	query := url.Values{"namespaceId": {namespace}, "search": {"blur"}, "pageSize": {"100"}}
	err = eachRow(ctx, s, "/v3/admin/ai/"+kind+"/list", query, func(row struct{ Name, PromptKey string }) {
		names = append(names, cmp.Or(row.PromptKey, row.Name))
	})
	if hasStatus(err, http.StatusNotFound) || hasStatus(err, http.StatusNotImplemented) {
		return nil, nil
	}
	return names, err
}

// aiNamesHere is aiNames for Nacre, whose prompts are only configurations.
func (s *survey) aiNamesHere(ctx context.Context, kind, namespace string) (names []string, _ error) {
	if kind != "prompt" {
		return s.registries[atNacre].aiNames(ctx, kind, namespace)
	}
	list, err := s.link.server.ListConfigs(ctx, url.Values{"namespace": {namespace}, "group": {"nacos-ai-prompt"}})
	for _, row := range list {
		names = append(names, strings.TrimSuffix(row.Key().DataID, ".json"))
	}
	return names, err
}

// findLeftBehind lists the AI resources that only Nacos has.
func (s *survey) findLeftBehind(ctx context.Context) error {
	nacos := s.registries[atNacos]
	if !nacos.v3 {
		return nil
	}
	for _, namespace := range slices.Sorted(maps.Keys(s.namespaces)) {
		if resource.CheckNamespace(namespace) != nil {
			continue // it is reported as a difference
		}
		for _, kind := range aiKinds {
			names, err := nacos.aiNames(ctx, kind.path, namespace)
			if err != nil {
				return err
			}
			if len(names) == 0 {
				continue
			}
			here, err := s.aiNamesHere(ctx, kind.path, namespace)
			if err != nil {
				return err
			}
			names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(here, name) })
			if len(names) > 0 {
				line := fmt.Sprintf("%s in %s: %s", output.Plural(len(names), kind.one, kind.many), namespace, brief(names))
				s.report.LeftBehind = append(s.report.LeftBehind, line)
			}
		}
	}
	return nil
}
