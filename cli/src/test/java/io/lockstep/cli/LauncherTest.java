package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the arguments that the launcher passes to java, with a fake java that prints them. */
@Tag("full")
final class LauncherTest {
    private static final Path LAUNCHER = Path.of("../dist/src/main/bin/kv");

    @TempDir
    Path temporary;

    private Path home;

    @BeforeEach
    void install() throws IOException {
        home = temporary.toRealPath().resolve("my programs");
        write(home.resolve("bin/kv"), Files.readString(LAUNCHER));
        write(home.resolve("lib/memory-plan.sh"), "plan_memory() { :; }\n");
        write(home.resolve("conf/cli.jvm"), "# for commands\n-XX:+UseSerialGC\n");
        write(
                home.resolve("conf/node.jvm"),
                "-Xms256m\n-Xmx448m\n\n# why\n-XX:+UseParallelGC\n-XX:MaxDirectMemorySize=256m\n-Da.b=c\n");
        write(home.resolve("runtime/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$LC_ALL\" \"$@\"\n");
    }

    private static void write(Path program, String text) throws IOException {
        Files.createDirectories(program.getParent());
        Files.writeString(program, text);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** @return the locale, then java's arguments */
    private List<String> run(Path launcher, Map<String, String> variables, String... words) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(launcher.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(words));
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output.lines().toList();
    }

    private List<String> run(Map<String, String> variables, String... words) throws Exception {
        return run(home.resolve("bin/kv"), variables, words);
    }

    @Test
    void etcdAndEtcdutl_copiedOutOfTheInstallation_adviseALink() throws Exception {
        for (String name : List.of("etcd", "etcdutl")) {
            Path copy = temporary.toRealPath().resolve(name);
            write(copy, Files.readString(LAUNCHER.resolveSibling(name)));

            assertThat(run(copy, Map.of()))
                    .singleElement()
                    .asString()
                    .contains(copy + " is a copy", "ln -sf LOCKSTEP/bin/" + name + " " + copy);
        }
    }

    @Test
    void anyCommand_inAFolderThatIsGone_saysSo() throws Exception {
        Path gone = Files.createDirectory(temporary.resolve("gone"));
        String script = "cd \"$1\" && rmdir \"$1\" && exec \"$2\" version";

        assertThat(run(Path.of("/bin/sh"), Map.of(), "-c", script, "sh", gone.toString(), home + "/bin/kv"))
                .endsWith("kv: the current folder has been removed: change to one that exists");
    }

    @Test
    void node_withAnyUmask_createsNoFileThatOthersCanRead() throws Exception {
        write(home.resolve("runtime/bin/java"), "#!/bin/sh\numask\n");
        String script = "for mask in 000 022 077; do umask $mask; \"$1\" node; done";

        assertThat(run(Path.of("/bin/sh"), Map.of(), "-c", script, "sh", home + "/bin/kv"))
                .containsExactly("0004", "0026", "0077");
    }

    @Test
    void commandsThatHoldAllKeys_leaveNoCrashReportThatOthersCanRead() throws Exception {
        write(home.resolve("runtime/bin/java"), "#!/bin/sh\numask\n");
        String script =
                "umask 022; for line in snapshot recover archive console 'undo --archive=a' lock; do \"$1\" $line; done";

        assertThat(run(Path.of("/bin/sh"), Map.of(), "-c", script, "sh", home + "/bin/kv"))
                .containsExactly("0026", "0026", "0026", "0026", "0026", "0022");
    }

    @Test
    void node_inTheImage_listensOnAllAddressesUnlessItIsStartedAsEtcd() throws Exception {
        write(home.resolve("runtime/bin/java"), "#!/bin/sh\necho \"${ETCD_LISTEN_CLIENT_URLS-unset}\"\n");
        write(home.resolve("bin/etcd"), Files.readString(LAUNCHER.resolveSibling("etcd")));
        Map<String, String> image = Map.of("KV_IMAGE_DATA_DIR", "/data");

        assertThat(run(image, "node")).containsExactly("http://0.0.0.0:2379");
        assertThat(run(home.resolve("bin/etcd"), image)).containsExactly("unset");
        assertThat(run(Map.of(), "node")).containsExactly("unset");
        assertThat(run(Map.of("KV_IMAGE_DATA_DIR", "/data", "ETCD_LISTEN_CLIENT_URLS", "given"), "node"))
                .containsExactly("given");
    }

    @Test
    void node_withoutOptions_hasThoseOfItsFile() throws Exception {
        assertThat(run(Map.of(), "node", "--name", "my node"))
                .containsExactly(
                        "C.UTF-8",
                        "@" + home.resolve("conf/node.jvm"),
                        "-cp",
                        home.resolve("lib/server.jar").toString(),
                        "io.lockstep.node.Main",
                        "--name",
                        "my node");
    }

    @Test
    void node_heapOfTheUser_replacesOurs() throws Exception {
        List<String> ownVariable = run(Map.of("LOCKSTEP_JVM_OPTIONS", "-Xmx2g -Da.b=d"), "node");
        assertThat(ownVariable)
                .contains("-XX:+UseParallelGC", "-XX:MaxDirectMemorySize=256m", "-Xmx2g", "-Da.b=d")
                .doesNotContain("-Xms256m", "-Xmx448m", "-Da.b=c", "# why", "");
        assertThat(ownVariable.indexOf("-Xmx2g")).isLessThan(ownVariable.indexOf("io.lockstep.node.Main"));

        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=50"), "node"))
                .contains("-XX:+UseParallelGC")
                .doesNotContain("-Xms256m", "-Xmx448m");
    }

    @Test
    void node_userUnlocksOptionsToo_oursAreStillUnlockedFirst() throws Exception {
        String unlock = "-XX:+UnlockDiagnosticVMOptions";
        write(home.resolve("conf/node.jvm"), unlock + "\n-XX:Tier0ProfileDelayFactor=1\n");

        assertThat(run(Map.of("LOCKSTEP_JVM_OPTIONS", unlock + " -XX:+DebugNonSafepoints"), "node"))
                .containsSubsequence(unlock, "-XX:Tier0ProfileDelayFactor=1", "-XX:+DebugNonSafepoints");
    }

    @Test
    void anyCommand_collectorOfTheUser_replacesOurs() throws Exception {
        Map<String, String> other = Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC");
        assertThat(run(other, "get", "a")).contains("get", "a").doesNotContain("-XX:+UseSerialGC");
        assertThat(run(other, "node")).contains("-Xmx448m").doesNotContain("-XX:+UseParallelGC");
    }

    @Test
    void anyCommand_withOptionsThatJavaRefusesNextToOurs_leavesOursOut() throws Exception {
        write(home.resolve("conf/cli.jvm"), "-XX:CICompilerCount=1\n");
        write(home.resolve("cache/get-put.aot"), "");
        write(home.resolve("cache/node.aot"), "");
        String cache = "-XX:AOTCache=" + home.resolve("cache/get-put.aot");

        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-Xshare:off"), "get", "a"))
                .contains("-XX:CICompilerCount=1")
                .doesNotContain(cache);
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=4"), "get", "a"))
                .contains(cache)
                .doesNotContain("-XX:CICompilerCount=1");
        assertThat(run(Map.of("LOCKSTEP_JVM_OPTIONS", "-Xshare:off"), "node"))
                .contains("-Xshare:off")
                .noneMatch(option -> option.contains("AOTCache"));
    }

    @Test
    void anyCommand_notOnLinux_hasNoOptionThatOnlyLinuxKnows() throws Exception {
        write(home.resolve("bin/kv"), Files.readString(LAUNCHER).replace("/proc/", "/no-proc/"));
        for (String file : List.of("cli.jvm", "node.jvm")) {
            write(home.resolve("conf").resolve(file), Files.readString(Path.of("src/main/conf", file)));
        }
        for (String command : List.of("get", "node")) {
            assertThat(run(Map.of(), command))
                    .contains("-Dio.netty.jfr.enabled=false")
                    .noneMatch(option -> option.contains("HugePages") || option.startsWith("@"));
        }
    }

    @Test
    void command_optionsOfNodes_areNotItsOwn() throws Exception {
        assertThat(run(Map.of("LOCKSTEP_JVM_OPTIONS", "-Xmx2g"), "get", "*"))
                .contains("@" + home.resolve("conf/cli.jvm"), "*")
                .doesNotContain("-Xmx2g");
    }

    /** With a real Java, which prints its flags and a log, and would warn of large pages on most machines. */
    @Test
    void commands_javaHasSomethingToSay_standardOutputStaysEmpty() throws Exception {
        for (String file : List.of("cli.jvm", "node.jvm")) {
            write(home.resolve("conf").resolve(file), Files.readString(Path.of("src/main/conf", file)));
        }
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        write(home.resolve("runtime/bin/java"), "#!/bin/sh\nexec '" + java + "' \"$@\" 2> \"$ERRORS\"\n");
        Path errors = temporary.resolve("errors");
        String talkative = "-XX:+UseLargePages -XX:+PrintCommandLineFlags -Xlog:gc";

        assertThat(run(Map.of("ERRORS", errors.toString(), "LOCKSTEP_JVM_OPTIONS", talkative), "snapshot"))
                .isEmpty();
        assertThat(errors).content().contains("-XX:MaxHeapSize");
        for (String command : List.of("snapshot", "get")) {
            assertThat(run(Map.of("ERRORS", errors.toString(), "JAVA_TOOL_OPTIONS", talkative), command))
                    .isEmpty();
            assertThat(errors).content().contains("-XX:MaxHeapSize");
        }
    }

    @Test
    void node_logOfTheUser_isNotSwitchedOff() throws Exception {
        write(home.resolve("conf/node.jvm"), "-Xlog:all=off:stdout\n");
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-verbose:gc"), "node")).doesNotContain("-Xlog:all=off:stdout");
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g"), "node")).contains("-Xlog:all=off:stdout");
    }

    @Test
    void snapshot_nodeHasAgents_leavesThemOut() throws Exception {
        List<String> agents =
                List.of("-Dcom.sun.management.jmxremote.port=9010", "-javaagent:a.jar=9404", "-agentlib:jdwp=server=y");
        Map<String, String> variables = Map.of("LOCKSTEP_JVM_OPTIONS", "-Xmx2g " + String.join(" ", agents));
        assertThat(run(variables, "snapshot")).contains("-Xmx2g").doesNotContainAnyElementsOf(agents);
        assertThat(run(variables, "node")).containsAll(agents);
    }

    @Test
    void command_byALinkAndWithALocale_findsItsFolderAndKeepsTheLocale() throws Exception {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), home.resolve("bin/kv"));
        assertThat(run(link, Map.of("LC_ALL", "de_DE.UTF-8"), "status"))
                .startsWith("de_DE.UTF-8")
                .contains(home.resolve("lib/client.jar").toString());
    }

    @Test
    void etcdAndEtcdutl_byRelativeLinksToLinks_findTheirFolder() throws Exception {
        for (String name : List.of("etcd", "etcdutl")) {
            write(home.resolve("bin").resolve(name), Files.readString(LAUNCHER.resolveSibling(name)));
            Files.createSymbolicLink(temporary.resolve(name), Path.of("my programs/bin", name));
            Path link = Files.createSymbolicLink(temporary.resolve(name + "-link"), Path.of(name));

            assertThat(run(link, Map.of()))
                    .contains(home.resolve("lib/server.jar").toString());
        }
    }

    @Test
    void command_isToldWhetherItsOutputIsAPipe() throws Exception {
        String script = "\"$1\" status > \"$2\"; cat \"$2\"";

        assertThat(run(Map.of(), "status")).contains("-Dkv.piped=true", "-Dkv.errorsShown=false");
        assertThat(run(Path.of("/bin/sh"), Map.of(), "-c", script, "sh", home + "/bin/kv", temporary + "/file"))
                .contains("-Dkv.piped=false");
    }

    @Test
    void stored_forThisJava_isUsed() throws Exception {
        Path stored = home.resolve("cache/node.aot");
        write(stored, "");
        assertThat(run(Map.of(), "node")).contains("-XX:AOTCache=" + stored);
    }

    @ParameterizedTest
    @CsvSource({
        "-javaagent:a.jar=secret, -javaagent:a.jar",
        "-agentlib:jdwp=server=y, -agentlib:jdwp",
        "-Dcom.sun.management.jmxremote.port=9010, -Dcom.sun.management.jmxremote.port",
        "-XX:StartFlightRecording, -XX:StartFlightRecording",
        "--add-opens=java.base/java.lang=ALL-UNNAMED, --add-opens",
        "-XX:+UseZGC, -XX:+UseZGC",
        "-XX:+UseCompactObjectHeaders, -XX:+UseCompactObjectHeaders",
        "-Xmx32g, a heap of 32 GiB or more",
        "-Xms40g, a heap of 32 GiB or more",
        "-XX:MaxRAM=128g -XX:MaxRAMPercentage=50, a heap of 32 GiB or more"
    })
    void node_withAnOptionThatJavasCacheDoesNotFit_saysSoInOneLine(String options, String reason) throws Exception {
        installCacheAndMemoryPlan();
        for (String variable : List.of("LOCKSTEP_JVM_OPTIONS", "JAVA_TOOL_OPTIONS")) {
            assertThat(run(Map.of(variable, options), "node"))
                    .noneMatch(line -> line.contains("AOTCache"))
                    .filteredOn(line -> line.startsWith("kv:"))
                    .containsExactly("kv: Java cannot use its cache with " + reason
                            + ", so the node starts without it, which is slower");
        }
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", options), "snapshot"))
                .noneMatch(line -> line.contains("AOTCache") || line.startsWith("kv:"));
    }

    @Test
    void node_withOrdinaryOptions_keepsJavasCache() throws Exception {
        installCacheAndMemoryPlan();
        for (String options : List.of(
                "-Xms31g -Xmx31g -XX:+UseG1GC -Da=b", "-XX:MaxRAM=128g", "-XX:MaxRAM=8g -XX:MaxRAMPercentage=50")) {
            assertThat(run(Map.of("LOCKSTEP_JVM_OPTIONS", options), "node"))
                    .contains("-XX:AOTCache=" + home.resolve("cache/node.aot"))
                    .noneMatch(line -> line.startsWith("kv:"));
        }
    }

    private void installCacheAndMemoryPlan() throws IOException {
        write(home.resolve("cache/node.aot"), "");
        write(
                home.resolve("lib/memory-plan.sh"),
                Files.readString(LauncherMemoryTest.SIZES)
                        + Files.readString(Path.of("../dist/src/main/lib/memory-plan.sh")));
    }

    @Test
    void getAndPut_withoutOptions_useTheirOwnCacheIfThereIsOne() throws Exception {
        Path general = home.resolve("cache/cli.aot");
        Path small = home.resolve("cache/get-put.aot");
        write(general, "");
        assertThat(run(Map.of(), "get", "a")).contains("-XX:AOTCache=" + general);

        write(small, "");
        for (String words : List.of("get a-b", "put a b")) {
            assertThat(run(Map.of(), words.split(" ")))
                    .contains("-XX:AOTCache=" + small, "@" + home.resolve("conf/cli.jvm"));
        }
        for (String words :
                List.of("get", "get -h", "get a b", "get a --prefix", "put a", "put a --ignore-value", "del a")) {
            assertThat(run(Map.of(), words.split(" "))).as(words).contains("-XX:AOTCache=" + general);
        }
    }

    @Test
    void storedClasses_ofLongRunningCommands_keepTheirRandomAddress() throws Exception {
        String fixedAddress = "-XX:ArchiveRelocationMode=0";
        assertThat(run(Map.of(), "get", "a")).contains(fixedAddress);
        for (String command : List.of("node", "console", "watch", "shell")) {
            assertThat(run(Map.of(), command)).doesNotContain(fixedAddress);
        }
    }

    /** Returns the variables that choose a fake Java, which stores empty caches. */
    private Map<String, String> installJava25() throws IOException {
        Files.delete(home.resolve("runtime/bin/java"));
        Path jdk = temporary.resolve("my jdk");
        write(jdk.resolve("release"), "JAVA_RUNTIME_VERSION=\"25+1\"\nJAVA_VERSION=\"25\"\n");
        write(jdk.resolve("bin/java"), """
                #!/bin/sh
                printf '%s\\n' "$@"
                for word; do case $word in -XX:AOTCacheOutput=* | -XX:DumpLoadedClassList=*) : > "${word#*=}" ;; esac; done
                """);
        for (String jar : List.of("tools.jar", "client.jar", "server.jar", "server/a.jar")) {
            writeJar(jar, "old", 1000);
        }
        return Map.of("JAVA_HOME", jdk.toString());
    }

    private void writeJar(String name, String content, long seconds) throws IOException {
        Path jar = home.resolve("lib").resolve(name);
        write(jar, content);
        Files.setLastModifiedTime(jar, FileTime.from(Instant.ofEpochSecond(seconds)));
    }

    @ParameterizedTest
    @CsvSource({"server/a.jar, node, 2000", "server/a.jar, node, 500", "client.jar, version, 2000"})
    void cache_isKeptForACopiedJar_andSkippedForAPatchedOne(String jar, String command, long seconds) throws Exception {
        Map<String, String> variables = installJava25();
        run(Path.of("../dist/src/main/build/rehearse"), variables, home.toString());

        writeJar(jar, "old", seconds);
        assertThat(run(variables, command)).anyMatch(word -> word.startsWith("-XX:AOTCache="));

        writeJar(jar, "new", seconds);
        assertThat(run(variables, command)).contains("-cp").noneMatch(word -> word.startsWith("-XX:AOTCache="));
    }

    @Test
    void cacheOfANode_isSkippedForARebuiltJarWithTheSameTime() throws Exception {
        Map<String, String> variables = installJava25();
        run(Path.of("../dist/src/main/build/rehearse"), variables, home.toString());

        writeJar("server/a.jar", "rebuilt", 1000);

        assertThat(run(variables, "node")).contains("-cp").noneMatch(word -> word.startsWith("-XX:AOTCache="));
    }

    @Test
    void rehearsal_hasTheOptionsOfALaterStart() throws Exception {
        Map<String, String> variables = installJava25();

        List<String> rehearsal = run(Path.of("../dist/src/main/build/rehearse"), variables, home.toString());

        List<String> start = run(variables, "version");
        List<String> options =
                start.stream().filter(word -> word.startsWith("--")).toList();
        assertThat(start).contains("-XX:AOTCache=" + home.resolve("cache/25+1/cli.aot"));
        assertThat(run(variables, "get", "a")).contains("-XX:AOTCache=" + home.resolve("cache/25+1/get-put.aot"));
        assertThat(rehearsal)
                .filteredOn(word -> word.startsWith("@"))
                .containsOnly("@" + home.resolve("conf/cli.jvm"), "@" + home.resolve("conf/node.jvm"));
        assertThat(options).isNotEmpty().isSubsetOf(rehearsal);
        assertThat(run(variables, "jepsen")).contains("-Dkv.java.options=" + String.join(" ", options));
    }

    @Test
    void rehearsal_withTheFaultTests_listsTheClassesOfANodeForThem() throws Exception {
        Map<String, String> variables = installJava25();
        Path classes = home.resolve("cache/25+1/node.classes");

        run(Path.of("../dist/src/main/build/rehearse"), variables, home.toString());

        assertThat(classes).exists();
        assertThat(run(variables, "jepsen"))
                .contains(
                        "-Dkv.node.classes=" + classes,
                        "-Dkv.node.shared=-XX:AOTCache=" + classes.resolveSibling("node.aot"));
    }

    @Test
    void node_withoutARehearsal_startsWithoutACache() throws Exception {
        assertThat(run(installJava25(), "node"))
                .contains("io.lockstep.node.Main")
                .noneMatch(word -> word.contains("AOTCache"));
    }

    /** Returns the launcher of a built checkout, in which the program only prints "done". */
    private Path checkout(String rehearsal) throws IOException {
        write(home.resolve("kv"), Files.readString(Path.of("../kv")));
        write(home.resolve("pom.xml"), "<modules>\n  <module>old</module>\n  <module>a/new</module>\n</modules>\n");
        write(home.resolve("dist/src/main/build/rehearse"), "#!/bin/sh\n" + rehearsal);
        write(home.resolve("dist/target/lockstep/bin/kv"), "#!/bin/sh\necho done\n");
        write(home.resolve("dist/target/lockstep/lib/client.jar"), "");
        write(home.resolve("dist/target/built"), "");
        Files.createDirectory(home.resolve("target"));
        return home.resolve("kv");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void checkout_whileTheRehearsalRuns_hasClosedItsOutput() throws Exception {
        Path launcher = checkout("read -r _ < \"$GATE\"");
        String script = "mkfifo \"$GATE\"; \"$1\" version 2>&1 3>&1 | cat; echo > \"$GATE\"";

        assertThat(run(
                        Path.of("/bin/sh"),
                        Map.of("GATE", temporary + "/gate"),
                        "-c",
                        script,
                        "sh",
                        launcher.toString()))
                .containsExactly("done");
    }

    @Test
    void checkout_changeInAnyModuleOfThePom_startsABuild() throws Exception {
        Path launcher = checkout("");
        Files.createDirectory(home.resolve("dist/target/lockstep/cache"));
        Map<String, String> noJava = Map.of("JAVA_HOME", "/nowhere");
        assertThat(run(launcher, noJava, "version")).containsExactly("done");

        Path source = home.resolve("a/new/src/main/A.java");
        write(source, "");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(run(launcher, noJava, "version")).singleElement().asString().contains("install JDK 25");

        // The file's time is in the future, and yet one build is enough.
        write(home.resolve("tools/mvn"), "#!/bin/sh\n");
        Map<String, String> tools =
                Map.of("JAVA_HOME", System.getProperty("java.home"), "PATH", home + "/tools:/usr/bin:/bin");
        assertThat(run(launcher, tools, "version")).endsWith("kv: built", "done");
        assertThat(run(launcher, tools, "version")).containsExactly("done");
    }

    @Test
    void checkout_get_startsABuildOnlyForTheClientsSources() throws Exception {
        Path launcher = checkout("");
        Files.createDirectory(home.resolve("dist/target/lockstep/cache"));
        for (String module : List.of("a/new", "proto", "kvclient", "cli", "dist")) {
            Path source = home.resolve(module + "/src/main/A.java");
            write(source, "");
            Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));

            assertThat(run(launcher, Map.of("JAVA_HOME", "/nowhere"), "get", "a"))
                    .singleElement()
                    .asString()
                    .contains(module.equals("a/new") ? "done" : "install JDK 25");
            Files.delete(source);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1.8.0_452, 3.10.0, kv: java is version 8: install JDK 25 or newer",
        "24.0.2, 3.10.0, kv: java is version 24: install JDK 25 or newer",
        "25, 3.9.11, kv: mvn is version 3.9.11: unpack Maven 3.10 or newer",
        "25, 3.10.0, done",
        "26.0.1, 4.0.0, done"
    })
    void checkout_buildsOnlyWithAJavaAndAMavenThatAreNewEnough(String java, String maven, String lastLine)
            throws Exception {
        Path launcher = checkout("");
        Files.createDirectory(home.resolve("dist/target/lockstep/cache"));
        Files.delete(home.resolve("dist/target/built"));
        write(home.resolve("tools/java"), "#!/bin/sh\necho 'openjdk version \"" + java + "\"' >&2\n");
        write(home.resolve("tools/javac"), "");
        write(home.resolve("tools/mvn"), "#!/bin/sh\necho 'Apache Maven " + maven + "'\n");

        assertThat(run(launcher, Map.of("PATH", home + "/tools:/usr/bin:/bin"), "version"))
                .last()
                .asString()
                .startsWith(lastLine);
    }

    @Test
    void java_tooOldOrMissing_isNamed() throws Exception {
        Files.delete(home.resolve("runtime/bin/java"));
        Path old = temporary.resolve("jdk-24");
        write(old.resolve("bin/java"), "#!/bin/sh\necho started\n");
        write(old.resolve("release"), "IMPLEMENTOR=\"Somebody\"\nJAVA_VERSION=\"24.0.2\"\n");
        assertThat(run(Map.of("JAVA_HOME", old.toString()), "get", "a"))
                .singleElement()
                .asString()
                .startsWith("kv: " + old.resolve("bin/java") + " is version 24.0.2: install version 25 or newer");
        assertThat(run(Map.of("PATH", "/nowhere"), "get", "a"))
                .singleElement()
                .asString()
                .startsWith("kv: there is no Java: install version 25 or newer");
    }

    @Test
    void faultTests_withoutOptions_areNotLimitedToTheHeapOfANode() throws Exception {
        write(home.resolve("lib/tools.jar"), "");
        assertThat(run(Map.of(), "jepsen", "test"))
                .contains("-XX:MaxRAMPercentage=50", "-XX:+UseParallelGC")
                .doesNotContain("-Xmx448m");
    }

    @Test
    void faultTests_getTheUsersOwnValuesOfWhatTheLauncherChanges() throws Exception {
        write(home.resolve("lib/tools.jar"), "");
        assertThat(run(Map.of("LC_ALL", "C", "LD_LIBRARY_PATH", "/mine"), "jepsen", "run"))
                .contains("-Dkv.user.LC_ALL=C", "-Dkv.user.LD_LIBRARY_PATH=/mine");
    }

    @Test
    void faultTests_useTheOptimisingCompilerOnlyIfTheyCheckAHistory() throws Exception {
        write(home.resolve("lib/tools.jar"), "");
        assertThat(run(Map.of(), "jepsen", "run")).contains("-XX:TieredStopAtLevel=1");
        assertThat(run(Map.of(), "jepsen", "test")).doesNotContain("-XX:TieredStopAtLevel=1");
    }

    @Test
    void tools_notInstalled_isSaid() throws Exception {
        assertThat(run(Map.of(), "bench")).containsExactly("kv: \"kv bench\" is not installed here");
    }

    @Test
    void checkout_firstCommandThatNeedsTheTools_saysWhyItBuildsAgain() throws Exception {
        Path built = home.resolve("dist/target/lockstep");
        write(home.resolve("kv"), Files.readString(Path.of("../kv")));
        write(home.resolve("pom.xml"), "");
        for (String file : List.of("bin/kv", "bin/mvn", "lib/client.jar", "runtime")) {
            write(built.resolve(file), "#!/bin/sh\n");
        }
        Map<String, String> variables =
                Map.of("PATH", built + "/bin:/usr/bin:/bin", "JAVA_HOME", System.getProperty("java.home"));

        assertThat(run(home.resolve("kv"), variables, "up").get(0)).contains("building Lockstep");
        assertThat(run(home.resolve("kv"), variables, "jepsen").get(0)).contains("which the first build left out");
    }
}
