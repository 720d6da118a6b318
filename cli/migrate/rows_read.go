package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/ops/backup"
)

const betaName = "beta"

// readCanaries reads the canary releases of a configuration. Nacos has no API that lists them, so the names other than
// beta come from its history and from the copies.
func (r *rowFollower) readCanaries(ctx context.Context, s *scopeState) error {
	k := resource.ConfigKey{Namespace: s.namespace, Group: s.group, DataID: s.name}
	if err := r.findCanaries(ctx, k, s); err != nil && !isRefusal(err) { // --everything reports a missing history
		return err
	}
	names := map[string]*sourceVersion{betaName: {key: k}}
	for c := range s.copies {
		names[c.Part] = &sourceVersion{key: k, GrayName: c.Part}
	}
	maps.Copy(names, s.canaries)
	for name, last := range names {
		var c *sourceCanary
		var err error
		if name == betaName {
			c, err = r.source.beta(ctx, k)
		} else if last.op() != "D" {
			c, err = r.source.canary(ctx, last)
		}
		if err := s.skip(s.key(backup.Grays, name), err); err != nil {
			return err
		}
		if c == nil {
			continue
		}
		if c.ModifyTime == 0 { // Nacos up to 2.x
			c.CreateUser = last.SrcUser
			c.CreateIP = last.SrcIP
			c.ModifyTime = last.at()
		}
		s.addCanary(name, c)
	}
	return nil
}

// findCanaries reads the new history entries of canaries. Lists of Nacos 3 don't have their names.
func (r *rowFollower) findCanaries(ctx context.Context, k resource.ConfigKey, s *scopeState) error {
	versions, err := r.source.versions(ctx, k)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(versions, func(v *sourceVersion) bool { return v.ID == s.lastVersion }); i >= 0 {
		versions = versions[:i]
	}
	for _, listed := range slices.Backward(versions) {
		if listed.PublishType != "gray" {
			continue
		}
		listed.key = k
		v, err := r.source.version(ctx, listed)
		if err != nil {
			return err
		}
		if v == nil {
			continue // expired meanwhile
		}
		if s.canaries == nil {
			s.canaries = make(map[string]*sourceVersion)
		}
		v.Content = ""
		s.canaries[v.GrayName] = v
		s.lastVersion = listed.ID
	}
	return nil
}

func (s *scopeState) addCanary(name string, c *sourceCanary) {
	k := s.key(backup.Grays, name)
	if c.EncryptedDataKey != "" && !strings.EqualFold(c.MD5, md5Of(c.Content)) {
		s.unknown[k] = "Nacos returns it decrypted"
		return
	}
	if c.GrayRule == "" && name == betaName {
		c.GrayRule = toJSON(map[string]any{"type": betaName, "version": "1.0.0", "expr": c.BetaIPs, "priority": math.MaxInt32})
	}
	if !slices.Contains([]string{betaName, "tag", "tagv2", "nacre-percent"}, c.rule().Type) {
		s.unknown[k] = fmt.Sprintf("its rule %.100q is unknown and would match no client", c.GrayRule)
		return
	}
	s.add(k, map[string]any{
		"namespace": s.namespace, "group": s.group, "dataId": s.name, "name": name, "rule": json.RawMessage(c.GrayRule),
		"content": c.Content, "md5": md5Of(c.Content), "appName": c.AppName, "encryptedDataKey": c.EncryptedDataKey,
		"srcUser": c.CreateUser, "srcIp": c.CreateIP, "createdMs": cmp.Or(c.CreateTime, c.ModifyTime), "modifiedMs": c.ModifyTime,
	})
}

// readAccounts reads users with their password hashes and roles, and the permissions of roles.
func (r *rowFollower) readAccounts(ctx context.Context, s *scopeState) error {
	all, err := r.source.accounts(ctx)
	if err != nil {
		s.partial = true
		return s.skip(userCopy("all"), err)
	}
	for _, p := range all.permissions {
		s.add(p.key(), map[string]any{"role": p.Role, "resource": p.Resource, "action": p.Action})
	}
	for _, u := range all.users {
		switch k := userCopy(u.Username); {
		case u.hasHash():
			s.add(k, map[string]any{"name": u.Username, "hash": u.Password, "roles": all.roles[u.Username]})
		case r.Everything && !r.link.hasSameLogin(u.Username), s.copies[k]:
			s.unknown[k] = "Nacos doesn't return its password hash"
		}
	}
	return nil
}

// hasHash reports whether Nacos returned the user's bcrypt hash.
func (u sourceUser) hasHash() bool { return strings.HasPrefix(u.Password, "$2") }

func userCopy(name string) apitypes.CopyKey {
	return apitypes.CopyKey{Kind: string(backup.Users), Name: name}
}

func (p sourcePermission) key() apitypes.CopyKey {
	return apitypes.CopyKey{Kind: string(backup.Permissions), Group: p.Role, Name: p.Resource, Part: p.Action}
}

// readService reads the persistent instances of a service, and settings that differ from the defaults or were copied.
func (r *rowFollower) readService(ctx context.Context, s *scopeState) error {
	s.partial = r.source.isRecovering() // it may not have loaded all instances yet
	settings := s.key(backup.Services, "")
	v, err := r.describe(ctx, s)
	if err != nil {
		s.partial = true
		return s.skip(settings, err)
	}
	if v == nil {
		return nil
	}
	key := map[string]any{"Namespace": s.namespace, "Group": s.group, "Name": s.name}
	isLabel := v.Selector.Type == "label"
	hasSettings := len(v.Metadata) > 0 || v.ProtectThreshold > 0 || isLabel
	// The v1 API shows only by its instances whether a service is ephemeral.
	kindIsKnown := r.source.v3 || v.ephemeral || len(v.instances) > 0
	isWanted := hasSettings && (kindIsKnown || r.Everything)
	if isWanted || s.copies[settings] {
		row := map[string]any{"Key": key, "Ephemeral": v.ephemeral, "ProtectThreshold": v.ProtectThreshold, "Metadata": pairs(v.Metadata)}
		if isLabel {
			row["Selector"] = map[string]any{"Type": v.Selector.Type, "Expression": v.Selector.Expression}
		}
		s.add(settings, row)
	}
	for _, c := range v.clusters {
		s.addCluster(key, &c)
		if c.HealthChecker.Type == "MYSQL" && r.Everything {
			s.unknown[s.key(backup.Clusters, c.Name)] = "set the password of its health check in the console"
		}
	}
	for _, i := range v.instances {
		const simpleID = 2 // the form ip#port#cluster#service
		s.add(s.key(backup.Instances, i.address()), map[string]any{"Key": key, "Instance": map[string]any{
			"IP": i.IP, "Port": i.Port, "Cluster": cmp.Or(i.ClusterName, resource.DefaultCluster), "IDForm": simpleID,
			"Weight": i.Weight, "Enabled": i.Enabled, "Healthy": i.Healthy, "Metadata": pairs(i.Metadata),
		}})
	}
	return nil
}

// describe reads a service completely, or returns nil if it doesn't exist. It tries twice, because instances and
// clusters come and go.
func (r *rowFollower) describe(ctx context.Context, s *scopeState) (*sourceService, error) {
	count := s.stamp.service.IPCount
	for try := 1; ; try++ {
		v := &sourceService{listedService: listedService{GroupName: s.group, Name: s.name, IPCount: count}}
		err := r.source.describe(ctx, s.namespace, v)
		if err == nil && !v.ephemeral && len(v.instances) < v.IPCount {
			err = &sourceError{http.StatusOK, fmt.Sprintf("Nacos returned %d of %d instances", len(v.instances), v.IPCount)}
		}
		if !isRefusal(err) || try == 2 {
			return v, err
		}
		listed, err := r.source.services(ctx, s.namespace)
		i := slices.IndexFunc(listed, func(x listedService) bool { return x.GroupName == s.group && x.Name == s.name })
		if err != nil || i < 0 {
			return nil, err
		}
		count = listed[i].IPCount
	}
}

// addCluster adds the settings of a cluster, unless they are the defaults and were never copied.
func (s *scopeState) addCluster(service map[string]any, c *sourceCluster) {
	k := s.key(backup.Clusters, c.Name)
	h := c.HealthChecker
	checker := cmp.Or(h.Type, "TCP")
	port := cmp.Or(c.HealthyCheckPort, c.DefaultCheckPort, 80)
	useInstancePort := *cmp.Or(c.UseInstancePortForCheck, c.UseIPPort4Check, new(true))
	hasDefaultCheck := checker == "TCP" && port == 80 && useInstancePort
	if hasDefaultCheck && len(c.Metadata) == 0 && !s.copies[k] {
		return
	}
	s.add(k, map[string]any{
		"Key": service, "Name": c.Name, "CheckPort": port, "UseInstancePort": useInstancePort, "Metadata": pairs(c.Metadata),
		"Checker": map[string]any{"Type": checker, "Path": h.Path, "Headers": h.Headers, "Expected": h.ExpectedResponseCode, "User": h.User, "Command": h.Cmd},
	})
}

// pairs returns metadata in the form of an archive, sorted by key.
func pairs(metadata map[string]string) []map[string]string {
	list := []map[string]string{}
	for key, value := range metadata {
		list = append(list, map[string]string{"Key": key, "Value": value})
	}
	slices.SortFunc(list, func(a, b map[string]string) int { return strings.Compare(a["Key"], b["Key"]) })
	return list
}
