package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
)

// exitDifferences is the exit code of a command that has found differences or pending changes.
const exitDifferences = 4

// firstPair names the stages between which changes are pending.
const firstPair = "from=" + development + "&to=" + testing

func keyQuery(stage string, f file) string {
	return url.Values{"ns": {stage}, "group": {openapi.Group}, "dataId": {f.name}}.Encode()
}

func serviceQuery(service string) string {
	return url.Values{"ns": {production}, "group": {openapi.Group}, "name": {service}}.Encode()
}

func instanceQuery(service, ip string) string {
	return fmt.Sprintf("%s&ip=%s&port=%d&cluster=DEFAULT", serviceQuery(service), ip, instancePort)
}

// parts returns all rows in their order. Those that write come after those that only read the same data.
func (s *site) parts() []part {
	fleet := part{setup("start the fleet", s.startFleet)}
	return []part{
		s.startRows(),
		slices.Concat(fleet, s.listPages(), s.filePages(), s.historyPages(), s.stagePages(), s.otherPages(), s.apiRows(), s.commandRows()),
		s.publishRows(),
		s.releaseRows(),
		s.largeAppRows(),
	}
}

func (s *site) startRows() part {
	restart := func() error { return errors.Join(s.stop(), s.start()) }
	compareAll := func() error {
		for i, stage := range stages[1:] {
			if err := s.call(http.MethodGet, "/promotions?from="+stages[i]+"&to="+stage, nil, nil); err != nil {
				return err
			}
		}
		return s.awaitIdle() // a server may also compare in the background
	}
	return part{
		{name: "Start of the server", prepare: s.stop, do: s.start, starts: true},
		{name: "Comparing all stages after a start", prepare: restart, do: compareAll},
	}
}

func (s *site) listPages() part {
	name := appName(42)
	return part{
		get(s.admin, pagePrefix+"overview", "/?ns="+production, ""),
		get(s.admin, pagePrefix+"overview of all namespaces", "/?all=1", ""),
		get(s.guest, pagePrefix+"overview, few permissions", "/?all=1", ""),
		s.page("list", "/configs?ns=dev", appName(1)),
		s.guestPage("list", "/configs?all=1", appName(1)),
		s.page("search, rare word", "/configs?all=1&q=Zx-none", ""),
		s.page("search, common word", "/configs?all=1&q=option", "app-0"),
		s.guestPage("search, common word", "/configs?all=1&q=option", "app-0"),
		s.page("search, `key:`", "/configs?all=1&q=key:pool.size", "app-0"),
		s.page("search, `value:`", "/configs?all=1&q=value:"+name, name),
		s.page("palette, a name", "/find?q="+name, name),
		s.page("palette, a key", "/find?q=pool", ""),
		s.page("export", "/transfer/export?ns=dev", ""),
	}
}

func (s *site) filePages() part {
	small := appFile(10)
	rows := part{
		s.page("file", "/config?"+keyQuery(development, small), "option-00001"),
		s.page("Keys", "/config/keys?"+keyQuery(development, small), "pool.size"),
		s.editorPage("review", small, "/config/review", "size"),
		s.page("clients of a file", "/config/clients?"+keyQuery(production, sharedFile), appName(1)),
	}
	for _, extension := range largeExtensions {
		f := s.largeFile(extension)
		key := keyQuery(development, f)
		rows = append(rows,
			s.page(f.name, "/config?"+key, "option-00001"),
			s.page("Keys of "+f.name, "/config/keys?"+key, "pool.size"),
			s.page("editor of "+f.name, "/config/edit?"+key, "option-00001"),
			s.editorPage("check of "+f.name+" while typing", f, "/check?"+key, ""),
			s.editorPage("review of "+f.name, f, "/config/review", "size"),
			s.page("history of "+f.name, "/config/history?"+key, "Tune the pool"),
			s.versionPage("diff of "+f.name, f, "/activity/diff?nid="),
		)
	}
	large := s.largeFile("yml")
	return append(rows, s.guestPage(large.name, "/config?"+keyQuery(development, large), "option-00001"))
}

func (s *site) historyPages() part {
	history := "/config/history?" + keyQuery(development, busy)
	return part{
		s.page("long history", history, "Tune the pool"),
		s.page("long history, filter without a match", history+"&q=zebra", ""),
		s.page("long history, filter by a key", history+"&q=pool.size", "Tune the pool"),
		s.page("Activity", "/activity?all=1", ""),
		s.guestPage("Activity", "/activity?all=1", ""),
		s.page("Activity, a name", "/activity?all=1&q="+appName(42), ""),
		s.page("Activity, `key:`", "/activity?all=1&q=key:pool.size", ""),
		s.page("Activity, `by:`", "/activity?all=1&q=by:user3", ""),
		s.page("Activity, no match", "/activity?all=1&q=zebra", ""),
		s.guestPage("Activity, no match", "/activity?all=1&q=zebra", ""),
		s.page("audit log, no match", "/activity/audit?all=1&text=zebra", ""),
	}
}

func (s *site) stagePages() part {
	changed := appName(pendingEvery)
	return part{
		s.page("Pending", "/configs/compare?"+firstPair, changed),
		s.guestPage("Pending", "/configs/compare?"+firstPair, changed),
		s.page("review of a promotion", "/configs/promote?"+firstPair, changed),
		s.versionPage("review of a rollback of the release", appFile(0), "/config/rollback?scope=namespace&nid="),
	}
}

func (s *site) otherPages() part {
	app, ip := appName(3), hostIP(fleetNetwork, 3*instancesPerApp)
	return part{
		s.page("applications", "/services?ns="+production, app),
		s.page("application", "/application?ns="+production+"&name="+app, ip),
		s.page("instance", "/instance?"+instanceQuery(app, ip), ip),
		s.page("host", "/services/host?ip="+ip, app),
		s.page("clients", "/applications/clients?ns="+production, "app-0"),
		s.page("namespaces", "/settings/namespaces", development),
		s.page("users", "/settings/users", "user1"),
		s.page("cluster", "/cluster", ""),
	}
}

func (s *site) apiRows() part {
	return part{
		s.api("list", "/configs?namespace=dev", appName(1)),
		s.api("search, `key:`", "/search?q=key:pool.size", "app-0"),
		s.api("a key of large.yml", "/config/keys?namespace=dev&dataId=large.yml&key=pool.size", "pool.size"),
		s.api("large.yml in all stages", "/stages/keys?namespace=dev&dataId=large.yml", "pool.size"),
		s.api("long history", "/history?namespace=dev&dataId="+busy.name, busy.name),
		s.api("activity", "/activity", ""),
		s.api("pending", "/promotions?"+firstPair, appName(pendingEvery)),
		s.api("rollback preview", fmt.Sprint("/rollback?namespace=dev&atMs=", s.releaseStart.UnixMilli()), appName(pendingEvery)),
		s.api("findings", "/findings", ""),
		s.api("services", "/naming/services?namespace="+production, appName(1)),
		s.nacos("search", "/cs/configs?search=blur&tenant=dev&dataId=&group=&config_detail=*app-0042*&pageNo=1&pageSize=100", appName(42)),
		s.nacos("long history", "/cs/history?search=accurate&tenant=dev&group="+openapi.Group+"&dataId="+busy.name, busy.name),
		s.nacos("export", "/cs/configs?exportV2=true&tenant=dev", ""),
	}
}

func (s *site) commandRows() part {
	export := s.command("`export`", "export -n dev --out tree/ --force", 0)
	return part{
		s.command("`ls`", "ls -n dev", 0),
		s.command("`history`", "history -n dev "+busy.name, 0),
		s.command("`diff --with`", "diff -n dev --with test", exitDifferences),
		s.command("`promote --check`", "promote --from dev --to test --check", exitDifferences),
		export,
		s.command("`apply`, unchanged", "apply tree -n dev --yes", 0).after(export.do),
	}
}

func (s *site) publishRows() part {
	pending := s.api("pending, after a publish to a file with 60 versions", "/promotions?from=pre&to=public&file="+promoted.name, "pool.size")
	pending = pending.after(func() error {
		if err := s.publish(production, promoted, s.nextVersion()); err != nil {
			return err
		}
		if err := s.publish(preview, promoted, s.lastVersion); err != nil {
			return err
		}
		if err := s.call(http.MethodGet, "/promotions?from=pre&to=public", nil, nil); err != nil {
			return err
		}
		if err := s.awaitIdle(); err != nil {
			return err
		}
		return s.publish(preview, promoted, s.nextVersion())
	})
	overview := get(s.admin, pagePrefix+"overview after a publish", "/?all=1", "")
	rows := part{pending, overview.after(func() error { return s.publish(preview, appFile(1), s.nextVersion()) })}
	for _, extension := range largeExtensions {
		f := s.largeFile(extension)
		publish := func() error { return s.publish(preview, f, s.nextVersion()) }
		rows = append(rows, row{name: "API: publish " + f.name, do: publish, repetitions: repetitions, writes: true})
	}
	return rows
}

// releaseRows promotes the release and rolls it back, and then undoes both with a backup.
func (s *site) releaseRows() part {
	backup := s.command("`backup`", "backup saved.nacre", 0).once()
	isSaved := false
	save := func() (err error) {
		if !isSaved {
			isSaved, err = true, backup.do()
		}
		return err
	}
	return part{
		setup("wait for the work in the background", s.awaitIdle),
		{name: backup.name, do: save},
		s.command("`restore --dry-run`", "restore saved.nacre --dry-run", 0).after(save),
		s.command("`promote`", "promote --from dev --to test --yes", 0).after(save).once(),
		s.command("`rollback --at`", "rollback -n dev --yes --at "+s.releaseStart.UTC().Format(time.RFC3339), 0).after(save).once(),
		s.command("`restore`", "restore saved.nacre --yes", 0).after(save).once(),
	}
}

func (s *site) largeAppRows() part {
	ip := hostIP(largeAppNetwork, 0)
	pages := func(state string) part {
		return part{
			s.page("applications, "+state, "/services?ns="+production, ""),
			s.page("application, "+state, "/application?ns="+production+"&name="+largeApp, ip),
			s.page("instance, "+state, "/instance?"+instanceQuery(largeAppService(0), ip), ip),
			get(s.admin, pagePrefix+"overview, "+state, "/?ns="+production, ""),
		}
	}
	return slices.Concat(
		part{setup("start the large application", s.startLargeApp)}, pages("1,000 instances of 20 services"),
		part{setup("take hosts offline", s.takeHostsOffline)}, pages("100 of these instances offline"),
	)
}
