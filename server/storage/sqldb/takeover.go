package sqldb

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/storage"
)

// TakeoverProblems are differences from Nacos that stop a first start. On a database that Nacre has used before, Open only
// records them.
type TakeoverProblems struct {
	// Zone explains why the history of Nacos is read in the wrong time zone, or is "".
	Zone string
	// TLS is the error of the handshake if the connection isn't encrypted although the database offers TLS, or is "".
	TLS string
}

// TakeoverProblems returns the problems that Open has found.
func (m *DB) TakeoverProblems() TakeoverProblems { return m.problems }

// checkTakeover refuses the first use of a database if Nacos may have used another one, another time zone or encryption.
// It changes nothing in the database.
func (m *DB) checkTakeover(ctx context.Context, c *catalog) error {
	zone, err := m.compareZone(ctx, c)
	if err != nil {
		return err
	}
	if zone.isCertain {
		m.problems.Zone = zone.reason
	}
	reasons := slices.Clone(m.opts.Takeover.Conflicts)
	if zone.reason != "" {
		reasons = append(reasons, zone.reason+"; set the time zone in which Nacos ran: "+m.zoneAdvice(zone.suggestion))
	}
	if m.problems.TLS != "" {
		optOut := "tls=false to the DSN"
		if params := m.opts.Takeover.JDBCParams; params != "" {
			optOut = "useSSL=false to " + params
		}
		reasons = append(reasons, fmt.Sprintf("it offers TLS, but the handshake failed (%s); "+
			"enable TLS 1.2 or later with an AES-GCM cipher in the database, or add %s", m.problems.TLS, optOut))
	}
	if len(reasons) == 0 {
		return nil
	}
	if used, err := m.wasUsed(ctx, c); err != nil || used {
		return err
	}
	return m.unusable(reasons)
}

// wasUsed reports whether a server has started on the database. Running the statements of Plan doesn't count.
func (m *DB) wasUsed(ctx context.Context, c *catalog) (bool, error) {
	applied, err := appliedSteps(ctx, m.pool, c)
	if err != nil || slices.Contains(applied, takeOverVersion) {
		return err == nil, err
	}
	return m.hasID(ctx, c)
}

const (
	// All UTC offsets are multiples of zoneStep, and differ by at most maxZoneDifference.
	zoneStep          = 15 * time.Minute
	maxZoneDifference = 26 * time.Hour
	// minZoneDifference is the smallest difference that isn't attributed to a wrong clock.
	minZoneDifference = 30 * time.Minute
)

// zoneMismatch is a sign that Nacos wrote its history in another zone than DB.zone. The zero value means that there is none.
type zoneMismatch struct {
	reason string
	// suggestion is a zone that fits the history, "" if none is known.
	suggestion string
	// isCertain means that the history itself shows the mismatch.
	isCertain bool
}

// compareZone checks m.zone against the last history row of Nacos. Nacos sends that row's gmt_modified in the zone of its
// driver, and the database fills gmt_create in the zone of the session.
//
// A zone in the DSN is contradicted only by a time in the future, because the database may have had another zone when it
// filled gmt_create, as in a copy on another server.
func (m *DB) compareZone(ctx context.Context, c *catalog) (zoneMismatch, error) {
	created, modified, err := m.lastNacosChange(ctx, c)
	if err != nil || modified.IsZero() {
		return zoneMismatch{}, err
	}
	offset := offsetAt(modified, m.zone)
	shift := modified.Sub(created).Round(zoneStep)
	ahead := modified.Sub(m.opts.Clock.Now())
	isChosen := m.summary.TimeZone.Value != ""
	// In PostgreSQL, the session has the driver's zone. Old schemas fill gmt_create with a constant.
	showsZone := !m.isPostgres() && shift.Abs() <= maxZoneDifference
	switch likely := m.opts.Takeover.LikelyZone; {
	case !isChosen && showsZone && shift.Abs() >= minZoneDifference:
		reason := fmt.Sprintf("Nacos wrote its history in %s, but Nacre reads it in the database's time zone, %s", formatOffset(offset+shift), formatOffset(offset))
		return zoneMismatch{reason: reason, suggestion: suggestZone(likely, modified, offset+shift), isCertain: true}, nil
	case ahead >= minZoneDifference && ahead <= maxZoneDifference:
		reason := fmt.Sprintf("the last change in Nacos is dated %s, which is in the future in the time zone %s", modified.In(m.zone).Format(time.DateTime), formatOffset(offset))
		return zoneMismatch{reason: reason, isCertain: true}, nil
	case isChosen, showsZone, likely == "":
	case !hasOffset(likely, modified, offset):
		reason := fmt.Sprintf("Nacos probably ran in %s, the database runs in %s, and the history doesn't show which time zone it has", likely, formatOffset(offset))
		return zoneMismatch{reason: reason, suggestion: likely}, nil
	}
	return zoneMismatch{}, nil
}

// lastNacosChange returns the times of the last history row that Nacre hasn't written, or zero times if there is none.
func (m *DB) lastNacosChange(ctx context.Context, c *catalog) (created, modified time.Time, err error) {
	table := storage.HistoryTable.Name
	if !c.has(table) {
		return created, modified, nil
	}
	query := m.db.WithContext(ctx).Select("gmt_create, gmt_modified")
	if c.hasColumn(table, "revision") {
		query = query.Where("revision IS NULL")
	}
	var rows []storage.HistoryRow
	if err := query.Order("nid DESC").Limit(1).Find(&rows).Error; err != nil || len(rows) == 0 {
		return created, modified, err
	}
	h := rows[0].History()
	return time.UnixMilli(h.CreatedMs), time.UnixMilli(h.ModifiedMs), nil
}

func (m *DB) isPostgres() bool {
	_, ok := m.dialect.(*postgresDialect)
	return ok
}

// zoneAdvice says how to set the time zone. `zone` is "" if the operator must fill it in.
func (m *DB) zoneAdvice(zone string) string {
	example := ""
	if zone == "" {
		zone, example = "Asia/Shanghai", "for example, "
	}
	switch params := m.opts.Takeover.JDBCParams; {
	case m.isPostgres() && params != "":
		return example + "set TZ=" + zone
	case m.isPostgres():
		return example + "add timezone=" + url.QueryEscape(zone) + " to the parameters of the URL"
	case params != "":
		return example + "add serverTimezone=" + zone + " to " + params
	}
	return example + "add loc=" + url.QueryEscape(zone) + " to the parameters of the DSN"
}

// suggestZone returns a zone that had this offset at a time, or "". It prefers `likely`.
func suggestZone(likely string, at time.Time, offset time.Duration) string {
	fixed := fmt.Sprintf("Etc/GMT%+d", -int(offset.Hours())) // the signs of these names are reversed
	for _, zone := range []string{likely, "Asia/Shanghai", "UTC", "Asia/Kolkata", fixed} {
		if zone != "" && hasOffset(zone, at, offset) {
			return zone
		}
	}
	return ""
}

func hasOffset(zone string, at time.Time, offset time.Duration) bool {
	location, err := time.LoadLocation(zone)
	return err == nil && offsetAt(at, location) == offset
}

func offsetAt(at time.Time, zone *time.Location) time.Duration {
	_, seconds := at.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}

// formatOffset returns a text such as "UTC+08:00" or "UTC".
func formatOffset(offset time.Duration) string {
	zone := time.FixedZone("", int(offset.Seconds()))
	return "UTC" + strings.TrimPrefix(time.Time{}.In(zone).Format("-07:00"), "+00:00")
}
