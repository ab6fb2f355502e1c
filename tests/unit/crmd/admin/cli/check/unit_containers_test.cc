#include "crmd/admin/machines/unit_containers.h"

#include <gtest/gtest.h>

namespace systole::crmd::machines {
namespace {

TEST(ContainerStarts, FindsWhatDockerCanRestart) {
  for (const char* text : {
           "{ path=/usr/bin/docker-compose ; argv[]=/usr/bin/docker-compose up -d ; pid=0 }",
           "/usr/bin/docker compose -f /srv/app.yml up",
           "/bin/sh -c cd /srv && exec docker compose start",
           "docker run -d --restart=always nginx",
           "#!/bin/sh\ndocker run \\\n  --restart 'unless-stopped' nginx\n",
       })
    EXPECT_TRUE(find_container_starts(text).can_restart) << text;
}

TEST(ContainerStarts, AcceptsOtherCommands) {
  for (const char* text : {
           "",
           "docker run --rm nginx",
           "docker run --restart=no nginx",
           "docker run --restart",
           "docker compose pull; ip link set eth0 up",
           "docker compose run --rm app migrate up",
           "docker compose exec app npm start",
           "# docker compose up -d",
           "podman run --restart=always nginx",
           "systemctl start docker",
       })
    EXPECT_FALSE(find_container_starts(text).can_restart) << text;
}

TEST(ContainerStarts, NamesExistingContainers) {
  EXPECT_EQ(find_container_starts("/usr/bin/docker start -a web db ; pid=0").existing,
            (std::vector<std::string>{"web", "db"}));
}

}  // namespace
}  // namespace systole::crmd::machines
