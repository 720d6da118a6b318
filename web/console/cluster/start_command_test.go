package cluster

import (
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// sharedSettings have the same value on all nodes, so the command for a new node copies them.
const sharedSettings = `
	backup-dir backup-interval mysql-dsn-file postgres-url-file shutdown-delay drain-timeout nacos-env rebalance-skew
	tls-cert-file tls-key-file tls-only auth network-users two-factor oidc-issuer oidc-client-id oidc-client-secret oidc-roles
	oidc-scopes oidc-name-claim oidc-groups-claim ldap-url ldap-base-dn ldap-bind-dn ldap-bind-password ldap-bind-password-file
	ldap-user-filter ldap-start-tls ldap-ca-file ldap-roles ldap-group-base-dn ldap-group-filter ldap-timeout nacos-token-key
	console-session-idle master-key-file master-key-command secret-keys udp-push path-prefix context-path api-compat-client
	api-compat-admin api-compat-console trusted-proxies http-idle-timeout probe-networks instance-hold health-requests
	health-query health-query-url console-url announcement-file smtp-addr smtp-from smtp-tls smtp-username smtp-password
	log-format log-level access-log access-log-rate metrics history-retention history-versions audit audit-retention
	audit-max-size capacity-check quota-cluster quota-group quota-namespace quota-max-size max-config-size max-namespaces
	max-instances max-instances-per-service max-metadata max-services max-services-per-client max-subscriptions
	max-subscriptions-per-client long-poll-max-waiting grpc-max-message grpc-max-connections grpc-max-connections-per-ip
	grpc-max-rate import-max-zip import-max-unpacked console-gallery`

func TestEverySettingIsSharedOrParticularToANode(t *testing.T) {
	classified := slices.Concat(strings.Fields(sharedSettings), nodeSettings, derivedSettings)
	for _, l := range settings.Default().Describe() {
		i := slices.Index(classified, l.Name)
		if i < 0 {
			t.Errorf("may a new node copy the setting %s? Add it to sharedSettings if so, and otherwise to nodeSettings", l.Name)
			continue
		}
		classified = slices.Delete(classified, i, i+1)
	}
	if len(classified) > 0 {
		t.Errorf("these settings don't exist, or are listed twice: %v", classified)
	}
}

func TestCommandCopiesNoNodeSettingOrSecret(t *testing.T) {
	set, _, err := settings.Load(settings.Input{Flags: map[string]string{
		"node-name": "nacre-a", "dns-addr": "127.0.0.1:5353", "log-level": "warn",
		"smtp-addr": "127.0.0.1:25", "smtp-from": "nacre@example.com", "smtp-username": "nacre", "smtp-password": "a password",
		"health-query": "up", "health-query-url": "http://nacre:hidden@127.0.0.1:9090",
	}})
	if err != nil {
		t.Fatal(err)
	}
	v := &view{&page.Request{Server: &page.Server{}}}
	v.Settings, v.Words = set, i18n.All[0]
	got := v.command("", "", v.settingsFor(cluster.Entry{Host: "10.0.0.4", Port: 8848}, "data", nil)).Code
	for text, want := range map[string]bool{
		"--log-level warn": true, "--smtp-username nacre": true, "same NACRE_SMTP_PASSWORD": true, "same NACRE_HEALTH_QUERY_URL": true,
		"nacre-a": false, "--dns-addr": false, "--smtp-password": false, "--health-query-url": false,
	} {
		if strings.Contains(got, text) != want {
			t.Errorf("the command has %q: %t, want %t\n%s", text, !want, want, got)
		}
	}
}
