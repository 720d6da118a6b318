package serve

import (
	"context"
	"errors"
	"os"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf"
)

// checkFiles checks the files and folders that the server opens after it has loaded its settings.
func checkFiles(ctx context.Context, s settings.Settings) (warnings []string, _ error) {
	var errs []error
	if s.TLSCertFile != "" {
		cert, err := tlsconf.Load(s.TLSCertFile, s.TLSKeyFile)
		if err != nil {
			errs = append(errs, &settings.Error{Setting: "tls-cert-file", Value: s.TLSCertFile, Want: fault.TextOf(err)})
		} else if cert.Due(clock.System{}) {
			warnings = append(warnings, "the certificate in tls-cert-file expires soon or has expired")
		}
	}
	if s.MasterKeyCommand == "" { // it may need the service's credentials, or cost money
		errs = append(errs, checkMasterKey(ctx, s))
	}
	for _, folder := range [][2]string{{"data-dir", s.DataDir}, {"backup-dir", s.BackupFolder()}} {
		if info, err := os.Stat(folder[1]); err == nil && !info.IsDir() {
			errs = append(errs, &settings.Error{Setting: folder[0], Value: folder[1], Want: "must be a folder, but is a file"})
		}
	}
	if _, err := os.Stat(s.ClusterConf); s.Mode == settings.ModeCluster && s.ClusterConf != "" && err != nil {
		warnings = append(warnings, "cluster-conf lists no members: "+err.Error())
	}
	if err := errors.Join(errs...); err != nil {
		return warnings, err
	}
	more, err := checkAccess(s)
	return append(warnings, more...), err
}

func checkMasterKey(ctx context.Context, s settings.Settings) error {
	text, source, err := s.MasterKeys(ctx)
	if err != nil || text == "" && s.MasterKeyFile == "" {
		return err
	}
	if _, err := secret.ParseMasters(text); err != nil {
		return &settings.Error{Setting: source, Want: "must have a master key: " + err.Error()}
	}
	return nil
}
