package app

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
)

func TestDerbyRefusesOnlyTheFirstStart(t *testing.T) {
	t.Parallel()
	plain := testSettings(t)
	if err := os.MkdirAll(filepath.Join(plain.DataDir, "derby-data", "seg0"), 0o700); err != nil {
		t.Fatal(err)
	}
	image, _, err := settings.Load(settings.Input{Environ: []string{"NACRE_NACOS_ENV=on", "NACOS_HOME=" + t.TempDir(), "NACRE_DATA_DIR=" + plain.DataDir}})
	if err != nil {
		t.Fatal(err)
	}
	image.HTTPAddr, image.GRPCAddr, image.ConsoleAddr = plain.HTTPAddr, plain.GRPCAddr, plain.ConsoleAddr
	start := func(set settings.Settings) (findings int, _ error) {
		s, err := New(t.Context(), set, Options{Log: slog.New(slog.DiscardHandler), Tuning: patient})
		if err != nil {
			return 0, err
		}
		return len(s.checkTakeover()), s.Close()
	}
	for range 2 {
		if _, err := start(image); !strings.Contains(fmt.Sprint(err), "NACRE_STORAGE=embedded") {
			t.Fatalf("first start: %v", err)
		}
	}
	if _, err := CheckStorage(image); err == nil {
		t.Error("the check accepts a first start")
	}
	for want, set := range []settings.Settings{plain, image} {
		if findings, err := start(set); err != nil || findings != want {
			t.Errorf("%d findings, want %d; %v", findings, want, err)
		}
	}
	if _, err := CheckStorage(image); err != nil {
		t.Error(err)
	}
}
