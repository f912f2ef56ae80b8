// Replaces the `main` of conda's Node, which is a shared library, to save CPU time in the thousands of processes that the tests start.
// A shell script would not do, because tests start `process.execPath`, and NODE_OPTIONS refuses these flags of V8.
#include <node.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

int main(int argc, char** argv) {
  // Most processes end within seconds, before garbage collection and optimised code would pay off.
  v8::V8::SetFlagsFromString(
      "--min-semi-space-size=16 --initial-old-space-size=256 --no-memory-reducer "
      "--invocation-count-for-maglev=1000 --invocation-count-for-turbofan=30000 "
      // Synod's launcher passes this flag, and V8 refuses code that was cached under other flags.
      "--no-flush-bytecode");

  // Official builds contain this snapshot. Without it, each process compiles Node's own modules.
  const std::string snapshot = "--snapshot-blob=\"" SNAPSHOT "\"";
  const std::string options = getenv("NODE_OPTIONS") ?: "";
  if (access(SNAPSHOT, R_OK) == 0 && options.find(snapshot) == std::string::npos)
    setenv("NODE_OPTIONS", (snapshot + " " + options).c_str(), 1);

  return node::Start(argc, argv);
}
