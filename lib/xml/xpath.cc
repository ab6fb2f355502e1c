#include "lib/xml/xpath.h"

#include <libxml/xpath.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <unordered_map>
#include <unordered_set>

#include "lib/base/strings.h"
#include "lib/xml/library.h"
#include "lib/xml/reported_error.h"
#include "lib/xml/xpath_work.h"

namespace systole::xml {
namespace {

using base::Errc;
using base::Error;

struct FreeXPathContext {
  void operator()(xmlXPathContext* context) const { xmlXPathFreeContext(context); }
};
struct FreeCompiled {
  void operator()(xmlXPathCompExpr* compiled) const { xmlXPathFreeCompExpr(compiled); }
};
struct FreeObject {
  void operator()(xmlXPathObject* object) const { xmlXPathFreeObject(object); }
};

// Steps of the evaluator; enough for many walks through a large document, and a second or two at
// most. Each replica has to come to the same answer, so that no clock can be asked.
constexpr unsigned long kMaxSteps = 20'000'000;
// Where an expression is not plain, each step may visit all nodes. So many visits take seconds,
// but a large document may always be walked through a few times.
constexpr unsigned long kMaxVisits = 2'000'000'000;
constexpr unsigned long kWalks = 16;
constexpr std::size_t kMaxExpressionBytes = 64 * 1024;
constexpr std::size_t kCachedExpressions = 256;

void keep_error(void* raw, ReportedError error) {
  auto& kept = *static_cast<std::string*>(raw);
  if (kept.empty() && error->message != nullptr) kept = base::trim(error->message);
}

// The element behind `at` in document order; null at the end.
Element following(Element at) {
  if (const Element child = at.first_child()) return child;
  while (at && !at.next()) at = at.parent();
  return at ? at.next() : at;
}

// While it lives, libxml2 knows the order of the elements and need not count siblings whenever it
// compares two. The numbers would be wrong after the next change, and so would be what is sorted.
class Numbered {
 public:
  explicit Numbered(Element root) : root_(root) { (void)xmlXPathOrderDocElems(root.raw()->doc); }
  ~Numbered() {
    for (Element at = root_; at; at = following(at)) at.raw()->content = nullptr;
  }
  Numbered(const Numbered&) = delete;
  Numbered& operator=(const Numbered&) = delete;

 private:
  Element root_;
};

unsigned long max_steps_with_visits(Element root) {
  unsigned long nodes = 0;
  for (Element at = root; at; at = following(at)) {
    const AttributeRange attributes = at.attributes();
    nodes += 1 + static_cast<unsigned long>(std::distance(attributes.begin(), attributes.end()));
  }
  return std::min(kMaxSteps, std::max(kMaxVisits / nodes, kWalks * nodes));
}

// Brings what several evaluations found into document order, each element once.
std::vector<Element> united(Element root, const std::vector<Element>& found) {
  std::unordered_set<const xmlNode*> wanted;
  for (const Element element : found) wanted.insert(element.raw());
  std::vector<Element> out;
  out.reserve(wanted.size());
  for (Element at = root; at && out.size() < wanted.size(); at = following(at)) {
    if (wanted.contains(at.raw())) out.push_back(at);
  }
  return out;
}

// One per thread: setting up a context registers all functions of XPath, which costs more than most
// evaluations.
class Engine {
 public:
  Engine() : context_((prepare_library(), xmlXPathNewContext(nullptr))) {
    CHECK(context_ != nullptr);
    context_->error = keep_error;
    context_->userData = &problem_;
    count_work_on_texts(context_.get());
  }

  base::Result<std::vector<Element>> run(Element where, std::string_view expression) {
    if (expression.size() > kMaxExpressionBytes) {
      return Error{Errc::kInvalidArgument,
                   base::cat("an XPath of ", expression.size(), " bytes is too long")};
    }
    Budgets budgets{.root = Element(xmlDocGetRootElement(where.raw()->doc))};
    const std::vector<std::string_view> alternatives = alternatives_of(expression);
    std::vector<Element> all;
    for (const std::string_view alternative : alternatives) {
      auto found = find(where, base::trim(alternative), budgets);
      if (!found || alternatives.size() == 1) return found;
      all.insert(all.end(), found->begin(), found->end());
    }
    return united(budgets.root, all);
  }

 private:
  struct Budget {
    unsigned long steps;
    unsigned long used = 0;
  };
  // What all parts of one expression share.
  struct Budgets {
    Element root;
    Budget plain{.steps = kMaxSteps};
    std::optional<Budget> other = {};
    std::optional<Numbered> numbered = {};
  };

  // The plain beginning is evaluated first, so that the rest starts only from what that finds.
  base::Result<std::vector<Element>> find(Element where, std::string_view path, Budgets& budgets) {
    const std::size_t cut = plain_part(path);
    const std::vector<Element> here{where};
    if (cut > 0 && cut == path.size()) return evaluate(here, path, budgets.plain);
    if (!budgets.other) {
      budgets.other = Budget{.steps = max_steps_with_visits(budgets.root)};
      budgets.numbered.emplace(budgets.root);
    }
    if (cut == 0) return evaluate(here, path, *budgets.other);
    const auto from = evaluate(here, path.substr(0, cut), budgets.plain);
    if (!from) return from;
    auto found = evaluate(*from, base::cat("self::node()", path.substr(cut)), *budgets.other);
    if (!found || from->size() == 1) return found;
    return united(budgets.root, *found);
  }

  // What the expression finds from each of the elements, one after the other.
  base::Result<std::vector<Element>> evaluate(const std::vector<Element>& from,
                                              std::string_view expression, Budget& budget) {
    problem_.clear();
    xmlXPathCompExpr* compiled = compile(expression);
    if (compiled == nullptr) return failure(expression, "is not an XPath expression");
    context_->opLimit = budget.steps;
    context_->opCount = budget.used;
    std::vector<Element> out;
    for (const Element where : from) {
      context_->doc = where.raw()->doc;
      context_->node = where.raw();
      const std::unique_ptr<xmlXPathObject, FreeObject> found(
          xmlXPathCompiledEval(compiled, context_.get()));
      context_->doc = nullptr;
      context_->node = nullptr;
      if (found == nullptr) return failure(expression, "cannot be evaluated");
      if (found->type != XPATH_NODESET) return failure(expression, "does not select elements");
      append_elements(out, found->nodesetval);
    }
    budget.used = context_->opCount;
    return out;
  }

  xmlXPathCompExpr* compile(std::string_view expression) {
    std::string key(expression);
    const auto cached = compiled_.find(key);
    if (cached != compiled_.end()) return cached->second.get();
    const std::string counted = with_counted_functions(expression);
    Compiled compiled(
        xmlXPathCtxtCompile(context_.get(), reinterpret_cast<const xmlChar*>(counted.c_str())));
    if (compiled == nullptr) return nullptr;
    if (compiled_.size() >= kCachedExpressions) compiled_.clear();
    return compiled_.emplace(std::move(key), std::move(compiled)).first->second.get();
  }

  Error failure(std::string_view expression, std::string_view what) const {
    return {Errc::kInvalidArgument, problem_.empty()
                                        ? base::cat("'", expression, "' ", what)
                                        : base::cat("'", expression, "' ", what, ": ", problem_)};
  }

  static void append_elements(std::vector<Element>& out, const xmlNodeSet* nodes) {
    const int count = nodes == nullptr ? 0 : nodes->nodeNr;
    for (int i = 0; i < count; ++i) {
      xmlNode* node = nodes->nodeTab[i];
      if (node->type == XML_ATTRIBUTE_NODE) node = node->parent;
      if (node->type == XML_DOCUMENT_NODE) node = xmlDocGetRootElement(node->doc);
      if (node == nullptr || node->type != XML_ELEMENT_NODE) continue;
      if (out.empty() || out.back() != Element(node)) out.push_back(Element(node));
    }
  }

  using Compiled = std::unique_ptr<xmlXPathCompExpr, FreeCompiled>;
  std::unique_ptr<xmlXPathContext, FreeXPathContext> context_;
  std::unordered_map<std::string, Compiled> compiled_;
  std::string problem_;
};

// One step of a path, "tag" or "tag[@id='x']", taken from the front of `path`.
struct Step {
  std::string_view tag;
  std::string_view id;
  bool has_id = false;
};

bool take_step(std::string_view& path, Step& step) {
  if (path.empty() || path.front() != '/') return false;
  path.remove_prefix(1);
  const std::size_t end = path.find_first_of("/[");
  step.tag = path.substr(0, end);
  step.id = {};
  step.has_id = false;
  path.remove_prefix(step.tag.size());
  if (path.empty() || path.front() == '/') return !step.tag.empty();
  constexpr std::string_view kOpen = "[@id='";
  constexpr std::string_view kClose = "']";
  const std::size_t close = path.find(kClose);
  if (path.substr(0, kOpen.size()) != kOpen || close == std::string_view::npos) return false;
  step.id = path.substr(kOpen.size(), close - kOpen.size());
  step.has_id = true;
  path.remove_prefix(close + kClose.size());
  return !step.tag.empty();
}

bool matches(Element element, const Step& step) {
  if (!element.is(step.tag) || element.is_comment()) return false;
  return !step.has_id || element.attribute("id") == step.id;
}

}  // namespace

base::Result<std::vector<Element>> xpath(Element context, std::string_view expression) {
  static thread_local Engine engine;
  return engine.run(context, expression);
}

std::string path_of(Element element) {
  std::vector<Element> steps;
  for (Element step = element; step; step = step.parent()) steps.push_back(step);
  std::string out;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    out.append("/").append(step->name());
    if (const auto id = step->attribute("id")) out.append("[@id='").append(*id).append("']");
  }
  return out;
}

Element at_path(Element root, std::string_view path) {
  Step step;
  if (!take_step(path, step) || !matches(root, step)) return Element();
  Element at = root;
  while (!path.empty()) {
    if (!take_step(path, step)) return Element();
    Element next = step.id.empty() ? at.first_child() : at.first_child(step.tag, step.id);
    while (next && !matches(next, step)) next = next.next();
    if (!next) return Element();
    at = next;
  }
  return at;
}

}  // namespace systole::xml
