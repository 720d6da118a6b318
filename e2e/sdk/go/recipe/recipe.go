// Package recipe gives all clients of the tests the settings of the recipe in docs/connect.md.
// A test in internal/repotest compares the two.
package recipe

import (
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// Client has all that a test may choose. The SDK has defaults for the zero values.
type Client struct {
	Servers                    []constant.ServerConfig
	Namespace, User, Password  string
	CacheDir, LogDir, LogLevel string
	Timeout                    time.Duration
	// App and Labels identify the client to the server.
	App    string
	Labels map[string]string
}

// Param returns the argument of the SDK's constructors.
func (c Client) Param() vo.NacosClientParam {
	return vo.NacosClientParam{
		ClientConfig: &constant.ClientConfig{
			NotLoadCacheAtStart:  true,
			UpdateCacheWhenEmpty: true,

			NamespaceId:   c.Namespace,
			Username:      c.User,
			Password:      c.Password,
			CacheDir:      c.CacheDir,
			LogDir:        c.LogDir,
			LogLevel:      c.LogLevel,
			TimeoutMs:     uint64(c.Timeout.Milliseconds()),
			AppName:       c.App,
			AppConnLabels: c.Labels,
		},
		ServerConfigs: c.Servers,
	}
}
