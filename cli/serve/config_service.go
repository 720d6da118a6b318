package serve

// This file checks the settings as the user of the service, who may be denied what root can read.

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/installation"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

// usedPath is a file or folder that the server opens.
type usedPath struct {
	setting, path string
	isFolder      bool
}

func usedPaths(s settings.Settings) []usedPath {
	all := []usedPath{{"data-dir", s.DataDir, true}, {"backup-dir", s.NamedBackupFolder(), true}, {"config", s.Config, false}}
	for _, l := range s.Describe() {
		if l.Values == "FILE" && l.Name != "config" {
			all = append(all, usedPath{l.Name, l.Value, false})
		}
	}
	return slices.DeleteFunc(all, func(p usedPath) bool {
		return p.path == "" || strings.HasPrefix(p.path, "/dev/") // such as /dev/stdin, which is this command's own
	})
}

// checkAccess checks that the server's user can use its files and folders. That user is a fact only for the service of a package.
// Otherwise, it is taken to be the owner of the data folder, and the problems are only warnings.
func checkAccess(s settings.Settings) (warnings []string, _ error) {
	service := readUnit(s.Config)
	who, name, isKnown := service.account()
	if !isKnown {
		if who, name = likelyAccount(s.DataDir); name == "" {
			return nil, nil
		}
	}
	var errs []error
	for _, p := range usedPaths(s) {
		if p.isFolder && service.isStateDirectory(p.path) { // systemd creates it, and corrects its owner
			continue
		}
		problem := &settings.Error{Setting: p.setting, Value: p.path, Want: p.denial(who, name)}
		if problem.Want != "" && isKnown {
			errs = append(errs, problem)
			continue
		}
		if problem.Want = cmp.Or(problem.Want, service.sandboxProblem(p)); problem.Want != "" {
			warnings = append(warnings, problem.Error())
		}
	}
	return warnings, errors.Join(errs...)
}

// denial returns why a user can't use the path and how to correct that, or "".
func (p usedPath) denial(who platform.Account, name string) string {
	path, err := filepath.Abs(p.path)
	if err != nil {
		return ""
	}
	existing := path
	for _, err := os.Stat(existing); err != nil && existing != filepath.Dir(existing); _, err = os.Stat(existing) {
		existing = filepath.Dir(existing)
	}
	if closed := closedParent(who, path); closed != "" {
		return fmt.Sprintf("%s can't enter the folder %s; allow that, or choose another place", name, closed)
	}
	switch {
	case !p.isFolder && who.Denies(path, platform.MayRead):
		return fmt.Sprintf("%s can't read this file; run `chgrp %d %s && chmod 640 %[3]s` as root", name, who.GID, path)
	case p.isFolder && who.Denies(path, platform.MayRead|platform.MayWrite|platform.MayEnter):
		return fmt.Sprintf("%s can't read and write this folder; run `chown -R %d %s && chmod u+rwx %[3]s` as root", name, who.UID, path)
	case p.isFolder && existing != path && who.Denies(existing, platform.MayWrite):
		return fmt.Sprintf("%s can't create this folder; run `install -d -m 750 -o %d -g %d %s` as root", name, who.UID, who.GID, path)
	}
	return ""
}

// closedParent returns the topmost folder above a path that a user can't enter, or "".
func closedParent(who platform.Account, path string) (closed string) {
	for dir := filepath.Dir(path); dir != path && who.Denies(dir, platform.MayEnter); path, dir = dir, filepath.Dir(dir) {
		closed = dir
	}
	return closed
}

// likelyAccount returns the user who will probably run a server with this data folder, and a phrase that names the user.
// The phrase is "" if there is no hint.
func likelyAccount(dataDir string) (platform.Account, string) {
	if kind := installation.OfServer(); os.Getuid() > 0 && (kind == installation.Container || kind == installation.Kubernetes) {
		return platform.Account{UID: os.Getuid(), GID: os.Getgid()}, "the container's user"
	}
	info, err := os.Stat(dataDir)
	if err != nil {
		return platform.Account{}, ""
	}
	owner, _ := platform.OwnerOf(info)
	name := strconv.Itoa(owner.UID)
	if u, err := user.LookupId(name); err == nil {
		owner, name = accountOf(u), u.Username
	}
	return owner, "the user " + name + ", who owns data-dir,"
}

func accountOf(u *user.User) platform.Account {
	var a platform.Account
	a.UID, _ = strconv.Atoi(u.Uid) // the IDs are numbers, except on Windows, where nothing is checked
	a.GID, _ = strconv.Atoi(u.Gid)
	ids, _ := u.GroupIds()
	for _, id := range ids {
		if gid, err := strconv.Atoi(id); err == nil {
			a.Groups = append(a.Groups, gid)
		}
	}
	return a
}

// unit has the words of each setting of a systemd unit. It is empty if the settings file isn't that of the packages' service.
type unit map[string][]string

// readUnit reads the unit that runs the server with a settings file, and what `systemctl edit` has added to it.
func readUnit(settingsFile string) unit {
	u := unit{}
	root, isService := settings.ServiceRoot(settingsFile)
	if !isService {
		return u
	}
	main := root + "/etc/systemd/system/nacre.service"
	additions, _ := filepath.Glob(main + ".d/*.conf")
	if _, err := os.Stat(main); err != nil {
		main = root + installation.Unit
	}
	for _, path := range append([]string{main}, additions...) {
		text, _ := os.ReadFile(path) // without a unit, nothing is known about the service
		for line := range strings.Lines(string(text)) {
			key, value, _ := strings.Cut(line, "=")
			key = strings.TrimSpace(key)
			if words := strings.Fields(value); len(words) > 0 {
				u[key] = append(u[key], words...)
			} else {
				delete(u, key)
			}
		}
	}
	return u
}

// last returns the value of a setting that has only one.
func (u unit) last(key string) string {
	if words := u[key]; len(words) > 0 {
		return words[len(words)-1]
	}
	return ""
}

// account returns the user of the service and a phrase that names the user, or false if that user is unknown.
func (u unit) account() (_ platform.Account, name string, known bool) {
	found, err := user.Lookup(u.last("User"))
	if err != nil {
		return platform.Account{}, "", false
	}
	a := accountOf(found)
	a.GID = groupID(u.last("Group"), a.GID)
	for _, group := range u["SupplementaryGroups"] {
		a.Groups = append(a.Groups, groupID(group, a.GID))
	}
	return a, "the service's user " + found.Username, true
}

// groupID returns the ID of a group that is given by its name or ID, or `fallback` for an unknown one.
func groupID(group string, fallback int) int {
	if found, err := user.LookupGroup(group); err == nil {
		group = found.Gid
	}
	if id, err := strconv.Atoi(group); err == nil {
		return id
	}
	return fallback
}

func (u unit) isStateDirectory(path string) bool {
	return slices.ContainsFunc(u["StateDirectory"], func(name string) bool { return filepath.Clean(path) == "/var/lib/"+name })
}

// sandboxProblem returns why the unit probably keeps the service from using a path and how to correct that, or "".
func (u unit) sandboxProblem(p usedPath) string {
	isIn := func(dirs ...string) bool {
		return slices.ContainsFunc(dirs, func(dir string) bool {
			return strings.HasPrefix(filepath.Clean(p.path)+"/", filepath.Clean(strings.TrimLeft(dir, "-+"))+"/")
		})
	}
	isState := slices.ContainsFunc(u["StateDirectory"], func(name string) bool { return isIn("/var/lib/" + name) })
	switch {
	case !filepath.IsAbs(p.path) || len(u["BindPaths"])+len(u["BindReadOnlyPaths"]) > 0:
	case u.last("ProtectHome") == "yes" && isIn("/home", "/root"), u.last("PrivateTmp") == "yes" && isIn("/tmp", "/var/tmp"):
		return "systemd hides home folders and temporary folders from the service; choose another place"
	case p.isFolder && u.last("ProtectSystem") == "strict" && !isState && !isIn(u["ReadWritePaths"]...):
		return "systemd doesn't let the service write here; run `systemctl edit nacre`, and add ReadWritePaths=" + p.path + " below [Service]"
	}
	return ""
}
