package main

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/aged"
	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/peer"
)

// The stages that rows name. The last one is the default namespace, because package wire connects only to that.
const (
	development = "dev"
	testing     = "test"
	preview     = "pre"
	production  = "public"
)

var (
	stages          = []string{development, testing, "stage", preview, production}
	largeExtensions = []string{"yml", "properties", "json"}
)

// The usual size. options.scale multiplies the first three.
const (
	filesPerStage = 500
	busyVersions  = 200
	users         = 30

	// singleChanges is the number of files in each stage that were changed one by one. The others were changed in sets.
	singleChanges    = 450
	promotedVersions = 60
	largeVersions    = 10
	// pendingEvery is the distance between the files that are newer in the first stage.
	pendingEvery = 10
)

// seed fills the server through its API.
func (s *site) seed() error {
	for _, step := range []func() error{s.seedStages, s.seedHistories, s.seedRelease, s.seedUsers} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// each calls do for each number below n, several at a time.
func each(n int, do func(i int) error) error {
	if out := load.Batch(n, 8, func(_, i int) error { return do(i) }); out.Errors > 0 {
		return fmt.Errorf("%d of %d calls failed: %s", out.Errors, n, out.ErrorSamples[0])
	}
	return nil
}

func appFiles(until, step int) (files []file) {
	for n := 0; n < until; n += step {
		files = append(files, appFile(n))
	}
	return files
}

func (s *site) publish(stage string, f file, version int) error {
	query := url.Values{"namespace": {stage}, "dataId": {f.name}, "comment": {"Tune the pool"}}
	return s.call(http.MethodPut, "/config?"+query.Encode(), object{"content": f.content(stage, version), "type": f.format()}, nil)
}

// publishSets publishes a version of some files in change sets.
func (s *site) publishSets(stage string, files []file, version int) error {
	for set := range slices.Chunk(files, 100) {
		var changes []object
		for _, f := range set {
			changes = append(changes, object{"group": openapi.Group, "dataId": f.name, "type": f.format(), "content": f.content(stage, version)})
		}
		if err := s.call(http.MethodPost, "/changes?comment=Import&namespace="+stage, object{"changes": changes}, nil); err != nil {
			return err
		}
	}
	return nil
}

// seedStages creates the stages, and gives each application's file two versions in each.
func (s *site) seedStages() error {
	files := appFiles(filesPerStage*s.scale, 1)
	for i, stage := range stages {
		if stage != production {
			if err := s.call(http.MethodPost, "/namespaces", object{"id": stage, "name": stage}, nil); err != nil {
				return err
			}
		}
		if i > 0 {
			if err := s.call(http.MethodPut, "/stages?namespace="+stage, object{"previous": stages[i-1]}, nil); err != nil {
				return err
			}
		}
		if err := s.publishSets(stage, files, 0); err != nil {
			return err
		}
		if err := s.publishSets(stage, files[singleChanges:], 1); err != nil {
			return err
		}
		if err := each(len(largeExtensions), func(i int) error { return s.publish(stage, s.largeFile(largeExtensions[i]), 0) }); err != nil {
			return err
		}
	}
	return each(singleChanges*len(stages), func(i int) error { return s.publish(stages[i%len(stages)], appFile(i/len(stages)), 1) })
}

func (s *site) seedHistories() error {
	for version := range promotedVersions {
		for _, stage := range []string{preview, production} {
			if err := s.publish(stage, promoted, version); err != nil {
				return err
			}
		}
	}
	return each(busyVersions*s.scale, func(version int) error { return s.publish(development, busy, version) })
}

// seedRelease makes the changes that are pending in the first stage.
func (s *site) seedRelease() error {
	time.Sleep(time.Second) // MySQL stores times in seconds
	s.releaseStart = time.Now().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(s.releaseStart) + time.Second)
	files := appFiles(filesPerStage*s.scale, pendingEvery)
	if err := each(len(files), func(i int) error { return s.publish(development, files[i], 2) }); err != nil {
		return err
	}
	for version := 1; version < largeVersions; version++ {
		for _, extension := range largeExtensions {
			if err := s.publish(development, s.largeFile(extension), version); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *site) seedUsers() (err error) {
	add := func(name, action string, resources ...string) error {
		var permissions []object
		for _, resource := range resources {
			permissions = append(permissions, object{"resource": resource, "action": action})
		}
		return s.call(http.MethodPost, "/users", object{"name": name, "password": peer.Password, "permissions": permissions}, nil)
	}
	for i := range users * s.scale {
		if err := add(fmt.Sprint("user", i), "rw", stages[i%len(stages)]+":*:*"); err != nil {
			return err
		}
	}
	if err := add("guest", "r", development+":*:config/app-00*", development+":*:config/large.*", testing+":*:config/app-00*"); err != nil {
		return err
	}
	if s.guest, err = aged.SignIn(s.server.URL, "guest", peer.Password, nil); err != nil {
		return err
	}
	var created struct{ Token string }
	err = s.call(http.MethodPost, "/tokens", object{"name": "benchmark", "access": "admin"}, &created)
	s.apiToken = created.Token
	return err
}
