package canary

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestParseAddressesAcceptsCommonFormats(t *testing.T) {
	for list, want := range map[string]string{
		"10.0.0.1":              "10.0.0.1",
		"10.0.0.1,10.0.0.2":     "10.0.0.1,10.0.0.2",
		"10.0.0.1, 10.0.0.2":    "10.0.0.1,10.0.0.2",
		" 10.0.0.1 ;10.0.0.2; ": "10.0.0.1,10.0.0.2",
		"10.0.0.1，10.0.0.2；10.0.0.3、10.0.0.4": "10.0.0.1,10.0.0.2,10.0.0.3,10.0.0.4",
		"10.0.0.1\n10.0.0.2\r\n10.0.0.3\n":    "10.0.0.1,10.0.0.2,10.0.0.3",
		"10.0.0.1 10.0.0.1":                   "10.0.0.1",
		"10.0.0.7/24":                         "10.0.0.0/24",
		"FD00::1, ::ffff:10.0.0.1":            "fd00::1,10.0.0.1",
		"10.0.0.1, nonsense":                  "refused: nonsense",
		"10.0.0.*":                            "refused: 10.0.0.*",
		"10.0.0.1-10.0.0.9":                   "refused: 10.0.0.1-10.0.0.9",
		"10.0.0.1:8080":                       "refused: 10.0.0.1:8080",
		"10.0.0.0/33":                         "refused: 10.0.0.0/33",
	} {
		all, bad := ParseAddresses(list)
		got := strings.Join(all, ",")
		if bad != "" {
			got = "refused: " + bad
		}
		if got != want {
			t.Errorf("%q became %q, want %q", list, got, want)
		}
	}
}

func TestRulesMatchTheirClients(t *testing.T) {
	labelled := func(pairs ...string) Client {
		c := Client{IP: "10.0.0.9", Labels: map[string]string{"source": "sdk", "AppName": "shop"}}
		for i := 0; i < len(pairs); i += 2 {
			c.Labels["app_"+pairs[i]] = pairs[i+1]
		}
		return c
	}
	for _, tc := range []struct {
		rule   Rule
		client Client
		want   bool
	}{
		{BetaRule("10.0.0.1, 10.0.0.2"), Client{IP: "10.0.0.2"}, true},
		{BetaRule("10.0.0.0/24"), Client{IP: "10.0.0.77"}, true},
		{BetaRule("10.0.0.0/24"), Client{IP: "10.0.1.77"}, false},
		{BetaRule("10.0.0.0/24"), Client{}, false},
		{BetaRule("fd00::/16"), Client{IP: "fd00::7"}, true},
		{BetaRule("fd00:0::7"), Client{IP: "fd00::7"}, true},
		{BetaRule("10.0.0.1"), Client{IP: "::ffff:10.0.0.1"}, true},
		{Rule{Type: RuleBeta, Version: RuleVersion, Expr: "10.0.0.1; 10.0.0.2 , host"}, Client{IP: "10.0.0.2"}, true}, // only in stored rules
		{Rule{Type: RuleBeta, Version: RuleVersion, Expr: "host"}, Client{IP: "host"}, true},
		{TagRule("blue"), Client{Tag: "blue"}, true},
		{TagRule("blue"), labelled("blue", "blue"), false},
		{LabelRule("region=hz,sh"), labelled("region", "sh"), true},
		{LabelRule(" region = hz , sh "), labelled("region", "sh"), true},
		{LabelRule("region=hz,sh"), labelled("region", "bj"), false},
		{LabelRule("region=hz,sh"), labelled(), false},
		{LabelRule("region=hz"), Client{IP: "10.0.0.1"}, false},
		{LabelRule("region=hz&&env=prod"), labelled("region", "hz"), false},
		{LabelRule("region=hz&&env=prod"), labelled("region", "hz", "env", "prod"), true},
		{LabelRule("region=hz&&env=prod||app=pay"), labelled("app", "pay"), true},
		{LabelRule("app=pay||region=hz&&env=prod"), labelled("region", "hz", "app", "x"), false},
		{LabelRule("AppName=shop"), labelled(), true},
		{LabelRule("source=sdk"), labelled(), false}, // not an application label
		{LabelRule("ClientIp=10.0.0.9"), labelled("region", "hz"), true},
		{Rule{Type: RuleLabel, Version: RuleVersionLabels, Expr: "region&&env=prod"}, labelled("env", "prod"), false},
		{Rule{Type: "unknown", Version: RuleVersion, Expr: "5"}, labelled(), false},
		{PercentRule(100), Client{IP: "10.0.0.1"}, true},
		{PercentRule(100), labelled(), true},
		{PercentRule(100), Client{}, false}, // a client without an address or labels gets the formal content
		{Rule{Type: RulePercent, Version: RuleVersion, Expr: "all"}, labelled(), false},
	} {
		if got := tc.rule.Matches(tc.client); got != tc.want {
			t.Errorf("%s matches %+v: %t", tc.rule.JSON(), tc.client, got)
		}
	}
}

func TestLabelRuleValidation(t *testing.T) {
	for expr, want := range map[string]string{
		"region=hz,sh&&env=prod||app=pay": "", "a-b_c.d:e=1": "",
		"": "no expression", "region": `"region" is not a label condition`, "region=": `"region=" is not a label condition`, "=hz": "is not a label condition", "region=h z": "is not a label condition",
		"region=hz&&": `"" is not a label condition`, "region=hz&&region=sh": `"region" has two conditions`, "region=hz||region=sh": "", "region==hz": "is not a label condition",
	} {
		err := LabelRule(expr).Check()
		if got := fault.TextOf(err); (err == nil) != (want == "") || want != "" && !strings.Contains(got, want) {
			t.Errorf("%q: got %v, want %q", expr, err, want)
		}
	}
	if name := LabelGrayName("region=hz,sh && env=prod"); name != "tagv2_region_hz_sh_env_prod" {
		t.Error(name)
	}
}
