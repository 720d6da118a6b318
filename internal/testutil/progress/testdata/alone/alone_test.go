package alone

import "testing"

// TestWithFolder is an input of TestCacheRepeatsPackagesThatUsePrograms.
func TestWithFolder(t *testing.T) { t.TempDir() }
