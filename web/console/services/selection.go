package services

import (
	"cmp"
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// fieldOnly limits an action to the service that each row names. Without it, an action covers all services of an instance.
const fieldOnly = "only"

// instanceFields returns the hidden fields that identify an instance, followed by `more`.
func instanceFields(k naming.Key, id naming.InstanceID, more ...[2]string) [][2]string {
	return append(keyFields(k, [2]string{"ip", id.IP}, [2]string{"port", strconv.Itoa(id.Port)}, [2]string{"cluster", id.Cluster}), more...)
}

// instanceRowID encodes an instance in the form's service as a value of the field "row".
func instanceRowID(id naming.InstanceID) string {
	return url.Values{"ip": {id.IP}, "port": {strconv.Itoa(id.Port)}, "cluster": {id.Cluster}}.Encode()
}

// registrationRowID is like instanceRowID for a form whose rows can be in different services.
func registrationRowID(r *ops.Registration) string {
	return instanceRowID(r.Of()) + "&" + url.Values{"ns": {r.Key.Namespace}, "group": {r.Key.Group}, "name": {r.Key.Name}}.Encode()
}

// parseInstanceID reads an instance ID from form or query values. It returns an Invalid fault if the ID is
// malformed.
func parseInstanceID(value func(string) string) (naming.InstanceID, error) {
	port, err := strconv.Atoi(value("port"))
	id := naming.InstanceID{IP: value("ip"), Port: port, Cluster: cmp.Or(value("cluster"), "DEFAULT")}
	if err != nil || id.IP == "" {
		return id, fault.New(fault.Invalid, "the instance's address or port is missing")
	}
	return id, naming.CheckInstance(&naming.Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster}, 0)
}

// parseRow reads a value of the field "row".
func (v *instanceView) parseRow(row string) (naming.Key, naming.InstanceID, error) {
	q, err := url.ParseQuery(row)
	if err != nil {
		return naming.Key{}, naming.InstanceID{}, fault.Wrap(fault.Invalid, err, "invalid form data")
	}
	k := naming.Key{
		Namespace: cmp.Or(q.Get("ns"), v.key.Namespace), Group: cmp.Or(q.Get("group"), v.key.Group), Name: cmp.Or(q.Get("name"), v.key.Name),
	}
	id, err := parseInstanceID(q.Get)
	return k, id, err
}

// selection returns one ID for each instance that the user has selected, and the goals for all their services.
func (v *instanceView) selection(goal naming.Goal) (ids []naming.InstanceID, goals []ops.InstanceGoal, _ error) {
	indexes, isSelected := make(map[string]ops.InstanceIndex), make(map[*ops.AppInstance]bool)
	for _, row := range v.Values("row") {
		k, id, err := v.parseRow(row)
		if err == nil {
			_, err = v.Ops.Services.Change(v.Caller(), k)
		}
		if err != nil {
			return nil, nil, err
		}
		if v.Ctx.FormValue(fieldOnly) != "" {
			ids, goals = append(ids, id), append(goals, ops.InstanceGoal{Key: k, ID: id, Goal: goal, Force: v.isSure()})
			continue
		}
		if _, isKnown := indexes[k.Namespace]; !isKnown {
			indexes[k.Namespace] = v.Ops.Services.Visible(v.Caller()).Instances(k.Namespace, nil)
		}
		i := indexes[k.Namespace].At(k, id)
		if i == nil {
			_, err := v.Ops.Services.Read(v.Caller(), k)
			return nil, nil, cmp.Or(err, error(errFormInvalid))
		}
		if isSelected[i] {
			continue
		}
		more, err := v.Ops.Services.GoalsFor(v.Caller(), i, goal, v.isSure())
		if err != nil {
			return nil, nil, err
		}
		ids, goals, isSelected[i] = append(ids, id), append(goals, more...), true
	}
	return ids, goals, nil
}
